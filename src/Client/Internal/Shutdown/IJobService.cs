namespace LockActors.Client;

/// <summary>The hosted service of a job, as the transport that stops before it sees it.</summary>
internal interface IJobService
{
    /// <summary>Cancels every run of the job if it uses that transport, as the host is about to do.</summary>
    /// <param name="transport">The work of the transport that is stopping.</param>
    /// <returns>The end of the job's schedule.</returns>
    Task StopEarlyAsync(RunningWork transport);
}

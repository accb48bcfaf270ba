using LockActors.Jobs;

namespace Company.Worker1;

/// <summary>A scheduled job. Each occurrence of the schedule in appsettings.json runs on one instance.</summary>
internal sealed class Job(ILogger<Job> logger) : ILockedJob
{
    public Task RunAsync(JobRun run, CancellationToken cancellationToken)
    {
        logger.LogInformation("Running the job of {Due}, with the fencing token {Token}.", run.DueAt, run.Handle.Token);
        return Task.CompletedTask;
    }
}

using LockActors.Jobs;

namespace Company.Worker1;

/// <summary>One instance runs it at each time of the schedule in appsettings.json.</summary>
internal sealed class Job(ILogger<Job> logger) : ILockedJob
{
    public Task RunAsync(JobRun run, CancellationToken cancellationToken)
    {
        logger.LogInformation("Running the job of {Due}, with the fencing token {Token}.", run.DueAt, run.Handle.Token);
        return Task.CompletedTask;
    }
}

namespace LockActors.Client;

/// <summary>Runs callbacks where the code that registered them ran: on its synchronization context or task scheduler,
/// such as that of a grain.</summary>
internal sealed class CallerScheduler
{
    private readonly TaskScheduler _scheduler = SynchronizationContext.Current is null
        ? TaskScheduler.Current
        : TaskScheduler.FromCurrentSynchronizationContext();

    public Task RunAsync(Func<Task> callback) => _scheduler == TaskScheduler.Default
        ? callback()
        : Task.Factory.StartNew(callback, CancellationToken.None, TaskCreationOptions.DenyChildAttach, _scheduler)
            .Unwrap();
}

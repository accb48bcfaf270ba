namespace LockActors.Grains.Tests.StoredHolders;

/// <summary>Drops the messages in which Orleans sends migrating grains to another silo. To the next activation, that
/// is the same as a call that arrives before the migration state.</summary>
internal sealed class MigrationStateDropper : IOutgoingGrainCallFilter
{
    public bool HasDropped { get; private set; }

    public Task Invoke(IOutgoingGrainCallContext context)
    {
        if (context.MethodName != "AcceptMigratingGrains")
        {
            return context.Invoke();
        }

        HasDropped = true;
        return Task.FromException(new IOException("The test dropped the migration state."));
    }
}

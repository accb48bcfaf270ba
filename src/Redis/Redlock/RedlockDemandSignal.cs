namespace LockActors.Redis.Redlock;

/// <summary>Lets a process that keeps a lock busy learn whether another one wants it. A refused process leaves a note
/// on the masters, in <c>{NAME}:wanted</c>. The note is only a hint, and exclusion does not depend on it.</summary>
internal sealed class RedlockDemandSignal(
    RedisMaster[] masters, Guid process, RedisCommands commands, RedisLeaseOptions options)
{
    /// <summary>Longer than a turn, and than the interval between the polls of a waiting process.</summary>
    private static readonly TimeSpan NoteTtl = TimeSpan.FromSeconds(4);

    private readonly string _process = $"{process:N}";

    /// <summary>Notes in the background that this process wants a lock.</summary>
    public void Note(LockKey key) =>
        RedlockRound.Start(masters, commands.Demand(key, _process, NoteTtl), options.NodeTimeout);

    /// <summary>Whether another process may want the lock. It does not if a majority has no note of one.</summary>
    public async Task<bool> IsWantedAsync(LockKey key) => options.AlwaysTakeTurns
        || !await RedlockRound.Start(masters, commands.Demand(key, _process, TimeSpan.Zero), options.NodeTimeout)
            .IsWonAsync().ConfigureAwait(false);
}

namespace LockActors.Actors;

public sealed partial class LocalLockService
{
    private bool _disposed;

    /// <summary>Shuts the service down, after which acquires return <see cref="LockOutcome.Unavailable"/>. Pending
    /// removals are sent to the lease store, but only <see cref="DisposeAsync"/> waits for them. Held leases stay in
    /// the store until they expire.</summary>
    public void Dispose()
    {
        Volatile.Write(ref _disposed, true);
        _table.BeginDrain();
        _table.Dispose();
    }

    /// <summary>Shuts the service down, after which acquires return <see cref="LockOutcome.Unavailable"/>. Waits up to
    /// 2 s for the lease store to remove released leases, and logs each key that it did not free. Held leases stay in
    /// the store until they expire.</summary>
    public async ValueTask DisposeAsync()
    {
        Volatile.Write(ref _disposed, true);
        await _table.DrainAsync().ConfigureAwait(false);
        _table.Dispose();
    }
}

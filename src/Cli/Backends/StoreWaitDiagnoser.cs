using LockActors.Actors;

namespace LockActors.Cli.Backends;

/// <summary>Reads a lease store to find out why a request is still waiting.</summary>
internal sealed class StoreWaitDiagnoser(ILeaseStore store, IStoreReader reader) : IWaitDiagnoser
{
    public async Task<(LockSnapshot? Found, bool SuspectsStore)> ReadAsync(
        LockKey key, CancellationToken cancellationToken)
    {
        try
        {
            var found = await reader.GetAsync(key, cancellationToken).ConfigureAwait(false);
            return (found, found.State == LockState.Free);
        }
        catch (LockUnavailableException)
        {
            return (null, true);
        }
    }

    public Task<string?> WhyNotReadyAsync(CancellationToken cancellationToken) =>
        store.CheckAsync(LockKey.HealthProbe).AsTask().WaitAsync(cancellationToken);

    public void Dispose()
    {
        // The store belongs to the backend.
    }
}

namespace LockActors.Grains;

/// <summary>Tells other silos whether this one reaches its lease store.</summary>
internal sealed class StoreReach(LockGrainServices silo)
{
    private readonly Lock _gate = new();
    private Task<bool>? _read;

    /// <inheritdoc cref="Contracts.ISiloRouterGrain.ReachesStoreAsync"/>
    public Task<bool> CheckAsync(bool mustRead)
    {
        if (!mustRead && !silo.Table.HasStoreFailed)
        {
            return Task.FromResult(true);
        }

        lock (_gate)
        {
            return _read is { IsCompleted: false } ? _read : _read = BackgroundWork.Detach(() => Task.Run(ReadAsync));
        }
    }

    private async Task<bool> ReadAsync()
    {
        var state = await silo.Table.Store.LoadAsync(LockKey.HealthProbe).ConfigureAwait(false);
        silo.Table.HasStoreFailed = !state.IsKnown;
        return state.IsKnown;
    }
}

namespace LockActors.Grains;

/// <summary>Tells other silos whether this one reaches its lease store.</summary>
internal sealed class StoreReach(LockGrainServices silo, IServiceProvider services)
{
    /// <summary>The timeout of a read. A read that takes longer counts as failed, so a store that is slow for all silos
    /// cuts none off.</summary>
    private static readonly TimeSpan ReadTimeout = TimeSpan.FromMilliseconds(400);

    private readonly Lock _gate = new();
    private Task<bool>? _read;

    /// <inheritdoc cref="Contracts.ISiloRouterGrain.ReachesStoreAsync"/>
    public async Task<bool> CheckAsync(bool mustRead)
    {
        if (!mustRead && !silo.Table.HasStoreFailed)
        {
            return true;
        }

        Task<bool> read;
        lock (_gate)
        {
            read = _read = _read is { IsCompleted: false }
                ? _read
                : BackgroundWork.Detach(() => Task.Run(ReadAsync)).Observed();
        }

        await ((Task)read).WaitAsync(ReadTimeout, SystemClock.Of(services))
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return read.IsCompletedSuccessfully && await read.ConfigureAwait(false);
    }

    private async Task<bool> ReadAsync()
    {
        var state = await silo.Table.Store.LoadAsync(LockKey.HealthProbe).ConfigureAwait(false);
        silo.Table.HasStoreFailed = !state.IsKnown;
        return state.IsKnown;
    }
}

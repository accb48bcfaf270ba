using System.Diagnostics;
using LockActors.Client;
using LockActors.Contracts;

namespace LockActors.Silo.Demo;

/// <summary>The demo's slow holder, which keeps an item's lock until waiting orders time out.</summary>
[GrainType("demo-restock")]
internal sealed class RestockGrain : Grain, IRestockGrain
{
    private static readonly TimeSpan Wait = TimeSpan.FromSeconds(20);

    private ILockHandle? _stock;

    public async Task StartImportAsync(TimeSpan duration, CancellationToken cancellationToken)
    {
        if (_stock is not null)
        {
            return;
        }

        // The import is always sampled, so that the dashboard has a trace id to show.
        using var trace = new Activity("import").Start();
        trace.ActivityTraceFlags = ActivityTraceFlags.Recorded;
        _stock = await GrainFactory.GetGrain<ILockGrain>($"demo/stock/{this.GetPrimaryKeyString()}")
            .AcquireAsync(Wait, cancellationToken);
        this.RegisterGrainTimer(FinishAsync, duration, Timeout.InfiniteTimeSpan);
    }

    private async Task FinishAsync()
    {
        await _stock!.DisposeAsync();
        DeactivateOnIdle();
    }
}

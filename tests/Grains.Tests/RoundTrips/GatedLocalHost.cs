using LockActors.Actors;
using LockActors.TestKit;

namespace LockActors.Grains.Tests.RoundTrips;

/// <summary>A lock service without silos, as <c>UseRedis</c> and <c>UseFile</c> create it.</summary>
internal sealed class GatedLocalHost : GatedHost
{
    private readonly LocalLockService _service;

    private GatedLocalHost(ILeaseStore store, SimClock clock)
        : base(store) => _service = new(new() { Store = Store, Limits = Limits }, clock);

    public override ILockService Service => _service;

    protected override ActorTable Table => _service.Table;

    public static async Task<GatedHost> StartAsync(ILeaseStore store, SimClock clock)
    {
        var host = new GatedLocalHost(store, clock);
        await host.ConnectAsync();
        return host;
    }

    public override ValueTask DisposeAsync()
    {
        _service.Dispose();
        return default;
    }
}

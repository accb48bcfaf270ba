using LockActors.TestKit;
using NSubstitute;

namespace LockActors.Grains.Tests;

/// <summary>Orleans serves no call of a grain until its migration has been answered, or has timed out.</summary>
public sealed class MigrationTargetTests : IDisposable
{
    private readonly StandbyRig _rig = new();
    private readonly IGrainContext _context = Substitute.For<IGrainContext>();
    private readonly LockGrainServices _silo;

    public MigrationTargetTests()
    {
        var clock = new SimClock();
        _context.GrainId.Returns(GrainId.Create("lock", "key"));
        _silo = SiloServices.Create(
            Substitute.For<IGrainRuntime>(),
            clock,
            new SharedLeaseStore(clock),
            _rig.Get<IServiceProvider>(),
            peers: [new(_rig.First.Address, SiloStatus.Active, "a"), new(_rig.Second.Address, SiloStatus.Active, "b")]);
    }

    private IEnumerable<object> Targets => _context.ReceivedCalls()
        .Where(static call => call.GetMethodInfo().Name == nameof(IGrainContext.Migrate))
        .SelectMany(static call => ((Dictionary<string, object>)call.GetArguments()[0]!).Values);

    public void Dispose()
    {
        _silo.Dispose();
        _rig.Dispose();
    }

    [Fact]
    public async Task Grain_WhoseOtherSilosAreSilentWithoutACallerNoticing_KeepsItsActor()
    {
        _rig.First.OnPing = _rig.Second.OnPing = FakePeer.Unreachable;

        await DeactivateHeldLockAsync();

        Assert.Empty(Targets);
        Assert.True(_silo.Table.Find("key")!.Tally().Held);
    }

    [Fact]
    public async Task Grain_BesideOneSilentSilo_MigratesToTheOther()
    {
        _rig.First.OnPing = FakePeer.Unreachable;

        await DeactivateHeldLockAsync();

        Assert.Equal([_rig.Second.Address], Targets);
    }

    /// <summary>Orleans activates the grains of such a silo elsewhere without waiting for their migration.</summary>
    [Fact]
    public async Task Grain_OfASiloThatShutsDown_MigratesWithoutAPing()
    {
        var pings = 0;
        _rig.First.OnPing = _rig.Second.OnPing = () => Task.FromResult(Interlocked.Increment(ref pings) > 0);

        await DeactivateHeldLockAsync(DeactivationReasonCode.ShuttingDown);

        Assert.Single(Targets);
        Assert.Equal(0, pings);
    }

    private async Task DeactivateHeldLockAsync(DeactivationReasonCode reason = DeactivationReasonCode.ActivationIdle)
    {
        var grain = new LockGrain(_context, _silo);
        await grain.OnActivateAsync(default).Soon();
        var result = await grain.AcquireAsync(new() { RequestId = Guid.NewGuid(), Ttl = TimeSpan.FromMinutes(1) });
        Assert.Equal(LockOutcome.Granted, result.Outcome);

        await grain.OnDeactivateAsync(new(reason, ""), default).Soon();
    }
}

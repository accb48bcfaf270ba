using LockActors.Contracts;
using LockActors.TestKit;
using NSubstitute;

namespace LockActors.Grains.Tests;

/// <summary>What a lock's grain asks of the runtime.</summary>
public sealed class GrainLifetimeTests
{
    private readonly SimClock _clock = new();
    private readonly IGrainRuntime _runtime = Substitute.For<IGrainRuntime>();
    private readonly LockGrainServices _services;

    public GrainLifetimeTests() => _services = SiloServices.Create(_runtime, _clock);

    /// <summary>Renewals come without a message, and the runtime would take the grain for idle.</summary>
    [Fact]
    public async Task Grain_ThatServedACall_IsKeptUntilItsKeyIsFree()
    {
        var context = NewContext();
        var grain = new LockGrain(context, _services);
        await grain.OnActivateAsync(default);
        Assert.Empty(_runtime.ReceivedCalls());

        var grant = (await grain.AcquireAsync(Call())).Grant!;
        _runtime.Received(1).DelayDeactivation(context, Arg.Is<TimeSpan>(time => time > TimeSpan.FromDays(100)));
        _clock.Advance(50);
        context.DidNotReceive().Deactivate(Arg.Any<DeactivationReason>(), Arg.Any<CancellationToken>());
        await grain.ReleaseAsync(grant.LeaseId, null);
        _clock.Advance(60);

        context.Received(1).Deactivate(Arg.Any<DeactivationReason>(), Arg.Any<CancellationToken>());
    }

    /// <summary>The runtime ends an activation that hangs only when the next one of its key is there already.</summary>
    [Fact]
    public async Task Activation_ThatGoesLate_LeavesTheActorToTheNextOne()
    {
        var services = SiloServices.Create(_runtime, _clock, new SharedLeaseStore(_clock));
        var context = NewContext();
        var (old, next) = (new LockGrain(context, services), new LockGrain(context, services));
        await old.OnActivateAsync(default);
        await next.OnActivateAsync(default);
        var grant = (await next.AcquireAsync(Call())).Grant!;

        await old.OnDeactivateAsync(new(DeactivationReasonCode.ShuttingDown, ""), default);

        Assert.Equal(ReleaseOutcome.Released, (await next.ReleaseAsync(grant.LeaseId, null)).Outcome);
        Assert.Equal(LockOutcome.Granted, (await next.AcquireAsync(Call())).Outcome);
    }

    [Fact]
    public async Task Deadline_OfALease_EndsItWithoutACallOfTheGrain()
    {
        var actor = _services.Table.Get("key", new LockGrain(NewContext(), _services));
        Assert.True((await actor.AcquireAsync(Some.LockRequest(1, ttl: 10))).IsGranted);

        _clock.Advance(20);

        Assert.Equal(LockState.Free, actor.Snapshot(withWaiters: false).State);
    }

    private static IGrainContext NewContext()
    {
        var context = Substitute.For<IGrainContext>();
        context.GrainId.Returns(GrainId.Create("lock", "key"));
        return context;
    }

    private static AcquireCall Call() => new() { RequestId = Guid.NewGuid(), Ttl = TimeSpan.FromMinutes(1) };
}

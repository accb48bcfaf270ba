using LockActors.TestKit;

namespace LockActors.Grains.Tests;

/// <summary>An acquire that the router has sent again to a standby, which has yet to load the key.</summary>
public sealed class ResentAcquireTests : IDisposable
{
    private static readonly TimeSpan Failover = TimeSpan.FromSeconds(1);

    private readonly TwoActivationsRig _rig = new();
    private readonly TaskCompletionSource _load = new();

    public ResentAcquireTests()
    {
        _rig.Store.LoadGate = _load.Task;
        _rig.Pause();
        _rig.InTransit = call =>
        {
            _rig.Clock.Advance(Failover);
            return call with { ResentAfter = Failover };
        };
    }

    public void Dispose() => _rig.Dispose();

    [Fact]
    public async Task Acquire_WhoseWaitHasPassedInTheFailover_GetsAFreeLock()
    {
        var request = new LockRequest { Id = RequestId.New(), Wait = Failover };

        var acquiring = _rig.Service.AcquireAsync(TwoActivationsRig.Key, request);
        _load.SetResult();

        Assert.Equal(LockOutcome.Granted, (await acquiring.Soon()).Outcome);
    }

    /// <summary>The caller retries it after failed calls. It would take the answer "queued" for a lock that is held.
    /// </summary>
    [Fact]
    public async Task Retry_WhoseWaitIsNearlyOver_GetsAFreeLock()
    {
        _rig.InTransit = call =>
        {
            _rig.Clock.Advance(0.7 * Failover);
            return call with { WaitedFor = 0.7 * Failover };
        };
        var request = new LockRequest { Id = RequestId.New(), Wait = Failover, Hold = TimeSpan.Zero };

        var acquiring = _rig.Service.AcquireAsync(TwoActivationsRig.Key, request);
        _rig.Clock.Advance(0.2 * Failover);
        _load.SetResult();

        Assert.Equal(LockOutcome.Granted, (await acquiring.Soon()).Outcome);
    }

    /// <summary>The call is not resent if the grain has answered it, and has reported that its store is failing.
    /// </summary>
    [Fact]
    public async Task LastPoll_OfACallerWhoseClockIsWrong_GetsAFreeLock()
    {
        _rig.InTransit = static call =>
            call with { AskedAt = call.AskedAt - 5_000_000, RoundTrip = TimeSpan.FromMilliseconds(3) };
        var request = new LockRequest
        {
            Id = RequestId.New(),
            Wait = 2 * Failover,
            WaitedFor = 1.99 * Failover,
            Hold = TimeSpan.Zero,
        };

        var acquiring = _rig.Service.AcquireAsync(TwoActivationsRig.Key, request);
        _load.SetResult();

        Assert.Equal(LockOutcome.Granted, (await acquiring.Soon()).Outcome);
    }

    /// <summary>An open call would delay the other calls that the router has to repeat.</summary>
    [Fact]
    public async Task Acquire_ThatHasTimeToPoll_IsAnsweredBeforeTheLoad()
    {
        var request = new LockRequest { Id = RequestId.New(), Wait = 3 * Failover, Hold = TimeSpan.Zero };

        var reply = await _rig.Service.AcquireAsync(TwoActivationsRig.Key, request).Soon();

        Assert.Equal(LockOutcome.Queued, reply.Outcome);
    }
}

using LockActors.Client.Orleans;
using LockActors.Contracts;
using LockActors.TestKit;
using static LockActors.Grains.Tests.TwoActivationsRig;

namespace LockActors.Grains.Tests;

/// <summary>Requests as the HTTP server makes them. Their late calls leave nothing behind, although their callers know
/// neither holds nor offers.</summary>
public sealed class ProxiedRequestTests : IDisposable
{
    private static readonly TimeSpan Minute = TimeSpan.FromMinutes(1);
    private static readonly ReentrancyScope Scope = Some.Scope("a");

    private readonly TwoActivationsRig _rig = new();

    public static TheoryData<LockMode> Modes => [.. Enum.GetValues<LockMode>()];

    private OrleansLockService Service => _rig.Service;

    public void Dispose() => _rig.Dispose();

    [Theory]
    [InlineData(true, false)]
    [InlineData(true, true)]
    [InlineData(false, true)]
    public async Task TryAcquire_ThatAStandbyRefused_BlocksOnlyForTheConfirmWindow(bool outlivesCall, bool needsConfirm)
    {
        var holder = await HoldAsync(Request());
        _rig.Pause();
        var refused = await AskAsync(Request() with { OutlivesCall = outlivesCall, NeedsConfirm = needsConfirm });
        await Service.ReleaseAsync(Key, holder.LeaseId);

        await _rig.ResumeAsync();
        _rig.PassConfirmWindow();

        Assert.Equal(LockOutcome.Busy, refused.Outcome);
        Assert.Equal(LockOutcome.Granted, await TryAsRivalAsync());
    }

    [Theory]
    [MemberData(nameof(Modes))]
    public async Task Polls_OfAWaiterThatLeftAtAStandby_ConfirmNothing(LockMode mode)
    {
        var holder = await HoldAsync(Request());
        _rig.Pause();
        var waiter = Polling(mode);
        await AskAsync(waiter);
        await AskAsync(waiter);
        await Service.CancelAsync(Key, waiter.Id);
        await Service.ReleaseAsync(Key, holder.LeaseId);

        await _rig.ResumeAsync();
        _rig.PassConfirmWindow();

        Assert.Equal(LockOutcome.Granted, await TryAsRivalAsync());
    }

    [Fact]
    public async Task Upgrade_ThatAStandbyRefused_KeepsNoReaderOut()
    {
        var reader = await HoldAsync(Request(LockMode.Upgradeable));
        var other = await HoldAsync(Request(LockMode.Shared));
        _rig.Pause();
        var upgrade = Polling(LockMode.Upgradeable) with { Raises = reader.LeaseId };
        Assert.Equal(LockOutcome.Queued, (await AskAsync(upgrade)).Outcome);
        await Service.CancelAsync(Key, upgrade.Id);

        await _rig.ResumeAsync();
        await Service.ReleaseAsync(Key, other.LeaseId);
        _rig.PassConfirmWindow();

        Assert.Equal(LockOutcome.Granted, await TryAsRivalAsync(LockMode.Shared));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Reentries_ThatEndedAtAStandby_DoNotOutlastTheirScope(bool needsConfirm)
    {
        var first = InScope();
        var lease = (await HoldAsync(first)).LeaseId;
        _rig.Pause();
        for (var i = 0; i < 40; i++)
        {
            var inner = InScope() with { NeedsConfirm = needsConfirm };
            await HoldAsync(inner);
            await Service.ReleaseAsync(Key, lease, inner.Id);
        }

        await _rig.ResumeAsync();
        await Service.RenewAsync(Key, lease, first.Ttl);
        await Service.ReleaseAsync(Key, lease, first.Id);
        _rig.PassConfirmWindow();

        Assert.Equal(LockOutcome.Granted, await TryAsRivalAsync());
    }

    [Theory]
    [InlineData(false, false)]
    [InlineData(false, true)]
    [InlineData(true, false)]
    [InlineData(true, true)]
    public async Task Grant_ForALateCall_IsConfirmedForItsCaller(bool needsConfirm, bool isInScope)
    {
        _rig.InTransit = Delayed;

        var grant = await HoldAsync((isInScope ? InScope() : Request()) with { NeedsConfirm = needsConfirm });
        _rig.PassConfirmWindow();

        Assert.True(grant.Confirmed);
        Assert.Equal(LockOutcome.Busy, await TryAsRivalAsync());
    }

    [Theory]
    [InlineData(false, false)]
    [InlineData(false, true)]
    [InlineData(true, false)]
    [InlineData(true, true)]
    public async Task Poll_ThatFindsItsGrant_ConfirmsItInOneCallUnlessItIsLate(bool isLate, bool isInScope)
    {
        var holder = await HoldAsync(Request());
        var waiter = Polling() with { NeedsConfirm = true, ReentrancyScope = isInScope ? Scope : default };
        await AskAsync(waiter);
        await Service.ReleaseAsync(Key, holder.LeaseId);
        _rig.InTransit = isLate ? Delayed : _rig.InTransit;
        _rig.Calls.Clear();

        var grant = await HoldAsync(waiter);
        _rig.PassConfirmWindow();

        Assert.Equal((true, isLate ? 2 : 1), (grant.Confirmed, _rig.Calls.Count));
        Assert.Equal(LockOutcome.Busy, await TryAsRivalAsync());
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task PushedGrant_ThatItsCallerMustConfirm_EndsUnconfirmed(bool isInScope)
    {
        var grant = await WaitForPushAsync(isInScope ? InScope() : Request());

        _rig.PassConfirmWindow();

        Assert.False(grant.Confirmed);
        Assert.Equal(LockOutcome.Granted, await TryAsRivalAsync());
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task PushedGrant_OfAScopeThatOnlyRenews_Stays(bool isAtStandby)
    {
        if (isAtStandby)
        {
            _rig.Pause();
        }

        var grant = await WaitForPushAsync(InScope());
        await Service.RenewAsync(Key, grant.LeaseId, grant.Ttl);
        _rig.PassConfirmWindow();

        Assert.Equal(LockOutcome.Busy, await TryAsRivalAsync());
    }

    [Fact]
    public async Task PushedGrant_ThroughAServerOfRelease010_IsConfirmedByARenewal()
    {
        _rig.Pause();

        var grant = await WaitForPushAsync(InScope(), beforeLongPoll: async waiter =>
        {
            await AskAsync(waiter with { Hold = TimeSpan.Zero });
            _rig.InTransit = AsOfRelease010;
        });
        await Service.RenewAsync(Key, grant.LeaseId, grant.Ttl);
        _rig.PassConfirmWindow();

        Assert.False(grant.Confirmed);
        Assert.Equal(LockOutcome.Busy, await TryAsRivalAsync());
    }

    [Theory]
    [InlineData(1)]
    [InlineData(4)]
    public async Task Upgrade_WhoseOfferFallsBetweenTwoPolls_IsGrantedByTheNext(int secondsUntilPoll)
    {
        var reader = await HoldAsync(Request(LockMode.Upgradeable));
        var other = await HoldAsync(Request(LockMode.Shared));
        var upgrade = Polling(LockMode.Upgradeable) with { Raises = reader.LeaseId };
        await AskAsync(upgrade);
        _rig.Clock.Advance(1);
        await Service.ReleaseAsync(Key, other.LeaseId);
        _rig.Clock.Advance(secondsUntilPoll);

        var grant = await HoldAsync(upgrade with { Hold = TimeSpan.FromSeconds(1) });

        Assert.True(grant.Confirmed && grant.Token > reader.Token);
        Assert.Equal(LockOutcome.Busy, await TryAsRivalAsync(LockMode.Shared));
    }

    [Theory]
    [InlineData(0, false)]
    [InlineData(0, true)]
    [InlineData(0.1, true)]
    [InlineData(1, true)]
    [InlineData(4, true)]
    public async Task Upgrade_WhosePollsAreNeverHeldOpen_IsGranted(double interval, bool hasWaited)
    {
        var reader = await HoldAsync(Request(LockMode.Upgradeable));
        var upgrade = Polling(LockMode.Upgradeable) with { Raises = reader.LeaseId };
        if (hasWaited)
        {
            var other = await HoldAsync(Request(LockMode.Shared));
            await AskAsync(upgrade);
            _rig.Clock.Advance(1);
            await Service.ReleaseAsync(Key, other.LeaseId);
        }

        await AskAsync(upgrade);
        _rig.Clock.Advance(interval);
        var grant = await HoldAsync(upgrade);

        Assert.True(grant.Confirmed && grant.Token > reader.Token);
    }

    [Fact]
    public async Task Upgrade_WhoseCallIsLate_IsTakenForItsCaller()
    {
        var reader = await HoldAsync(Request(LockMode.Upgradeable));
        _rig.InTransit = Delayed;

        var grant = await HoldAsync(
            Request(LockMode.Upgradeable) with { Raises = reader.LeaseId, NeedsConfirm = true });

        Assert.True(grant.Confirmed && grant.Token > reader.Token);
        Assert.Equal(LockOutcome.Busy, await TryAsRivalAsync(LockMode.Shared));
    }

    [Fact]
    public async Task Call_ForASiloOfRelease010_DoesNotPromiseToConfirm()
    {
        AcquireCall? sent = null;
        _rig.InTransit = call => sent = call;

        await HoldAsync(InScope());

        Assert.Equal((0, 1), (sent!.AskedAt, _rig.Calls.Count));
    }

    private static LockRequest Request(LockMode mode = LockMode.Exclusive) => new()
    {
        Id = RequestId.New(),
        Mode = mode,
        Limit = mode == LockMode.Semaphore ? 1 : 0,
        OutlivesCall = true,
        AnswersWhenCancelled = true,
    };

    private static LockRequest Polling(LockMode mode = LockMode.Exclusive) =>
        Request(mode) with { Wait = Minute, Hold = TimeSpan.Zero };

    private static LockRequest InScope() => Request() with { ReentrancyScope = Scope };

    private static AcquireCall AsOfRelease010(AcquireCall call) => call with { ProxyAskedAt = 0, RoundTrip = default };

    private AcquireCall Delayed(AcquireCall call)
    {
        _rig.Clock.Advance(0.5);
        return call;
    }

    private Task<AcquireReply> AskAsync(LockRequest request) => Service.AcquireAsync(Key, request).Soon();

    private async Task<LockGrant> HoldAsync(LockRequest request)
    {
        var reply = await AskAsync(request);
        Assert.True(reply.IsGranted, $"{reply}");
        return reply.Grant;
    }

    /// <summary>Waits behind a holder, as a caller that confirms its grant by itself.</summary>
    private async Task<LockGrant> WaitForPushAsync(LockRequest request, Func<LockRequest, Task>? beforeLongPoll = null)
    {
        var holder = await HoldAsync(Request());
        var waiter = request with { Wait = Minute, NeedsConfirm = true };
        await (beforeLongPoll?.Invoke(waiter) ?? Task.CompletedTask);
        var waiting = HoldAsync(waiter);
        await _rig.Listening.Soon();
        await Service.ReleaseAsync(Key, holder.LeaseId);
        return await waiting;
    }

    private async Task<LockOutcome> TryAsRivalAsync(LockMode mode = LockMode.Exclusive)
    {
        _rig.InTransit = static call => call;
        return (await AskAsync(Request(mode))).Outcome;
    }
}

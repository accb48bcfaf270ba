using LockActors.Actors.Monitoring;
using LockActors.TestKit;

namespace LockActors.Actors.Tests;

/// <summary>The reply to a waiter says that the store is failing, although the actor knows of a holder.</summary>
public sealed class WaiterAtFailingStoreTests : IDisposable
{
    private const string Cause = "the store is down";

    private readonly SimClock _clock = new();
    private readonly GatedLeaseStore _store;
    private readonly ActorTable _table;

    public WaiterAtFailingStoreTests()
    {
        _store = new(_clock) { IsDurable = true };
        _table = new(LockLimits.Default, _store, LockActor.Memory, _clock, new ProcessMonitor(_clock))
        {
            RecordsHolders = true,
        };
    }

    private LockActor Actor => _table.Get(Some.Key);

    public void Dispose() => _table.Dispose();

    /// <summary>A cause would turn the timeout of its wait into an error.</summary>
    [Fact]
    public async Task Waiter_BehindAHolder_GetsNoCause()
    {
        var lease = (await AcquireAsync(Some.LockRequest(1))).Grant!.LeaseId;
        var before = await AcquireAsync(Waiting(LockMode.Exclusive));
        await FailWriteOfAsync(() => Actor.RenewAsync(lease, LockRequest.DefaultTtl).AsTask());

        var after = await AcquireAsync(Waiting(LockMode.Exclusive));

        Assert.Equal((LockOutcome.Queued, false), (before.Outcome, before.IsStoreFailing));
        Assert.Equal((LockOutcome.Queued, true, null), (after.Outcome, after.IsStoreFailing, after.Cause));
    }

    [Fact]
    public async Task Reader_ThatOnlyTheStoreKeepsFromJoining_GetsTheCause()
    {
        await AcquireAsync(Some.LockRequest(1) with { Mode = LockMode.Shared });
        await FailWriteOfAsync(() => AcquireAsync(Waiting(LockMode.Shared)));

        var poll = await AcquireAsync(Waiting(LockMode.Shared));

        Assert.Equal((LockOutcome.Queued, true, Cause), (poll.Outcome, poll.IsStoreFailing, poll.Cause));
    }

    [Theory]
    [InlineData(false, Cause)]
    [InlineData(true, null)]
    public async Task Upgrade_GetsTheCauseUnlessAnotherReaderKeepsItWaiting(bool hasOtherReader, string? cause)
    {
        var lease = (await AcquireAsync(Some.LockRequest(1) with { Mode = LockMode.Upgradeable })).Grant!.LeaseId;
        if (hasOtherReader)
        {
            await AcquireAsync(Some.LockRequest(3) with { Mode = LockMode.Shared });
        }

        await FailWriteOfAsync(() => Actor.RenewAsync(lease, 2 * LockRequest.DefaultTtl).AsTask());

        var poll = await AcquireAsync(Waiting(LockMode.Upgradeable) with { Raises = lease });

        Assert.Equal((LockOutcome.Queued, cause), (poll.Outcome, poll.Cause));
    }

    /// <summary>A full Redis refuses an upgrade, but accepts the extension that undoes it.</summary>
    [Theory]
    [InlineData(10, LockOutcome.Queued)]
    [InlineData(20, LockOutcome.Unavailable)]
    public async Task Upgrade_WhoseWriteHasFailedAndBeenUndone_GetsTheCause(int holdMs, LockOutcome outcome)
    {
        var lease = (await AcquireAsync(Some.LockRequest(1) with { Mode = LockMode.Upgradeable })).Grant!.LeaseId;
        _store.IsGated = true;
        var (wait, hold) = (TimeSpan.FromMilliseconds(20), TimeSpan.FromMilliseconds(holdMs));
        var upgrading = AcquireAsync(Waiting(LockMode.Upgradeable) with { Raises = lease, Wait = wait, Hold = hold });
        await (await _store.NextAsync()).AnswerAsync(StoreReply.Unanswered(Cause));
        await (await _store.NextAsync()).GoAsync();

        _clock.Advance(hold);

        Assert.Equal((outcome, Cause), ((await upgrading).Outcome, (await upgrading).Cause));
    }

    [Fact]
    public async Task Upgrade_WhoseWaitEndsBetweenTwoPollsAfterAFailedWrite_IsUnavailable()
    {
        var lease = (await AcquireAsync(Some.LockRequest(1) with { Mode = LockMode.Upgradeable })).Grant!.LeaseId;
        var upgrade = Waiting(LockMode.Upgradeable) with { Raises = lease, Wait = TimeSpan.FromMilliseconds(20) };
        await FailWriteOfAsync(() => AcquireAsync(upgrade));
        await (await _store.NextAsync()).GoAsync();
        _clock.Advance(upgrade.Wait);

        var poll = await AcquireAsync(upgrade);

        Assert.Equal((LockOutcome.Unavailable, Cause), (poll.Outcome, poll.Cause));
    }

    [Fact]
    public async Task Lock_WithoutAKnownHolder_IsNotShownAsFreeIfTheLoadFails()
    {
        var lease = (await AcquireAsync(Some.LockRequest(1))).Grant!.LeaseId;
        await AcquireAsync(Waiting(LockMode.Exclusive));
        Actor.Detach(Some.Request(2));
        await Actor.ReleaseAsync(lease).Soon();
        _store.Throws = new IOException();

        var shown = await Actor.DescribeAsync().Soon();

        Assert.Equal((LockState.Paused, 1), (shown!.State, shown.WaiterCount));
    }

    private static LockRequest Waiting(LockMode mode) =>
        Some.LockRequest(2) with { Mode = mode, Wait = TimeSpan.FromMinutes(1), Hold = TimeSpan.Zero };

    private Task<AcquireReply> AcquireAsync(LockRequest request) => Actor.AcquireAsync(request).AsTask().Soon();

    private async Task FailWriteOfAsync(Func<Task> call)
    {
        _store.IsGated = true;
        var calling = call();
        await (await _store.NextAsync()).AnswerAsync(StoreReply.Unanswered(Cause));
        await calling.Soon();
    }
}

using LockActors.Actors;
using LockActors.TestKit;

namespace LockActors.Redis.Tests;

/// <summary>A process that keeps a lock of a quorum busy lets others in. Its actor runs on a simulated clock.</summary>
public sealed class RedlockTurnTests
{
    private static readonly LockKey Key = "busy";

    private readonly SimClock _clock = new();

    [RedisFact]
    public async Task Lock_AfterThreeBusySeconds_IsLeftToAWaitingProcess()
    {
        await using var rig = await RedisRig.StartAsync(masters: 3);
        using var busy = NewService(rig, takesTurns: true);
        var waiting = rig.Service();
        var next = await QueueAfterThreeSecondsAsync(busy, () => AskInVainAsync(rig, waiting));

        var other = await waiting.TakeAsync(Key, wait: LockRequests.Patience);
        _clock.Advance(1);
        Assert.False(next.IsCompleted);
        await waiting.ReleaseAsync(other);
        _clock.Advance(0.2);

        Assert.True((await next.Soon()).Grant!.Token > other.Token);
    }

    [RedisFact]
    public async Task Lock_ThatAProcessOfRelease07HasAskedFor_IsLeftFreeAfterATurn()
    {
        await using var rig = await RedisRig.StartAsync(masters: 3);
        using var busy = NewService(rig, takesTurns: true);
        var masters = await Task.WhenAll(Enumerable.Range(0, 3).Select(rig.PlainAsync));

        var next = await QueueAfterThreeSecondsAsync(busy, () => Task.WhenAll(
            masters.Select(static master => StoredKeys.LoadAsync(master, "59d6daa6", "wanted.redis"))));

        await rig.Service().TakeAsync(Key, wait: LockRequests.Patience);
        Assert.False(next.IsCompleted);
    }

    [RedisFact]
    public async Task Lock_WithOtherSettings_IsLeftToAWaitingProcessToo()
    {
        await using var rig = await RedisRig.StartAsync(masters: 3);
        var store = rig.Store(static options => OtherSettings.Apply(options) with { TakeTurns = true });
        using var busy = new LocalLockService(new LocalLockOptions { Store = store }, _clock);
        var waiting = rig.Service(OtherSettings.Apply);

        var next = await QueueAfterThreeSecondsAsync(
            busy, () => AskInVainAsync(rig, waiting, OtherSettings.Database, OtherSettings.KeyPrefix));

        await waiting.TakeAsync(Key, wait: LockRequests.Patience);
        Assert.False(next.IsCompleted);
    }

    [RedisFact]
    public async Task Lock_WithoutTakeTurns_GoesToTheNextLocalWaiter()
    {
        await using var rig = await RedisRig.StartAsync(masters: 3);
        using var busy = NewService(rig, takesTurns: false);

        var next = await QueueAfterThreeSecondsAsync(busy, () => AskInVainAsync(rig, rig.Service()));

        Assert.True((await next.Soon()).IsGranted);
    }

    /// <summary>Release 0.5 left no gaps, and a program of it may cancel its waits after a second.</summary>
    [RedisFact]
    public async Task Lock_ThatNoOtherProcessHasAskedFor_GoesToTheNextLocalWaiter()
    {
        await using var rig = await RedisRig.StartAsync(masters: 3);
        using var busy = NewService(rig, takesTurns: true);

        var next = await QueueAfterThreeSecondsAsync(busy, static () => Task.CompletedTask);

        Assert.NotEqual(LockState.Free, (await busy.GetAsync(Key)).State);
        Assert.True((await next.Soon()).IsGranted);
    }

    [RedisTheory]
    [InlineData(0, 0)]
    [InlineData(1, 0.55)]
    public async Task Gap_RefusesNoRequestWithAShortWait(double wait, double delay)
    {
        await using var rig = await RedisRig.StartAsync(masters: 3);
        using var busy = NewService(rig, takesTurns: true, always: true);
        var first = await TakeAgainAsync(busy);
        _clock.Advance(3);
        await busy.ReleaseAsync(first);

        var next = busy.AcquireAsync(Key, LockRequests.New(wait: TimeSpan.FromSeconds(wait))).AsTask();
        if (wait > 0)
        {
            await Poll.UntilAsync(
                async () => (await busy.GetAsync(Key)).WaiterCount == 1, "the gap", LockRequests.Patience);
        }

        _clock.Advance(delay);

        Assert.True((await next.Soon()).IsGranted);
    }

    [RedisFact]
    public async Task Lock_AfterOneLongHold_IsGrantedWithoutAGap()
    {
        await using var rig = await RedisRig.StartAsync(masters: 3);
        using var service = NewService(rig, takesTurns: true, always: true);
        var first = await service.TakeAsync(Key);
        _clock.Advance(5);
        await service.ReleaseAsync(first);

        Assert.True((await service.TakeAsync(Key, wait: LockRequests.Patience)).Token > first.Token);
    }

    /// <summary>Lets another process be refused, and keeps its note from expiring on a slow machine.</summary>
    private static async Task AskInVainAsync(
        RedisRig rig, LocalLockService other, int database = 0, string prefix = "lock:")
    {
        var masters = await Task.WhenAll(Enumerable.Range(0, 3).Select(rig.PlainAsync));
        await Poll.UntilAsync(
            async () =>
            {
                Assert.Equal(LockOutcome.Busy, (await other.TryAsync(Key)).Outcome);
                var kept = masters.Select(master => master.Multiplexer.GetDatabase(database)
                    .KeyExpireAsync($"{{{prefix}busy}}:wanted", TimeSpan.FromMinutes(10)));
                return !(await Task.WhenAll(kept)).Contains(false);
            },
            "the note of the refused acquire",
            LockRequests.Patience);
    }

    /// <summary>Takes the lock twice in a row, which begins a turn.</summary>
    private static async Task<LockGrant> TakeAgainAsync(LocalLockService busy)
    {
        await busy.ReleaseAsync(await busy.TakeAsync(Key));
        return await busy.TakeAsync(Key);
    }

    private LocalLockService NewService(RedisRig rig, bool takesTurns, bool always = false)
    {
        var store = rig.Store(options => options with { TakeTurns = takesTurns, AlwaysTakeTurns = always });
        return new(new LocalLockOptions { Store = store }, _clock);
    }

    /// <summary>Holds the lock for a whole turn, and releases it with a local waiter in the queue.</summary>
    private async Task<Task<AcquireReply>> QueueAfterThreeSecondsAsync(LocalLockService busy, Func<Task> meanwhile)
    {
        var first = await TakeAgainAsync(busy);
        await meanwhile();
        _clock.Advance(3);
        var next = busy.AcquireAsync(Key, LockRequests.New(wait: LockRequests.Patience)).AsTask();
        await Poll.UntilAsync(
            async () => (await busy.GetAsync(Key)).WaiterCount == 1, "a waiter", LockRequests.Patience);
        await busy.ReleaseAsync(first);
        return next;
    }
}

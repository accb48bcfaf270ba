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
        var next = await QueueAfterThreeSecondsAsync(busy);

        var waiting = rig.Service();
        var other = await waiting.TakeAsync(Key, wait: LockRequests.Patience);
        _clock.Advance(1);
        Assert.False(next.IsCompleted);
        await waiting.ReleaseAsync(other);
        _clock.Advance(0.2);

        Assert.True((await next.Soon()).Grant!.Token > other.Token);
    }

    [RedisFact]
    public async Task Lock_WithoutTakeTurns_GoesToTheNextLocalWaiter()
    {
        await using var rig = await RedisRig.StartAsync(masters: 3);
        using var busy = NewService(rig, takesTurns: false);

        Assert.True((await (await QueueAfterThreeSecondsAsync(busy)).Soon()).IsGranted);
    }

    [RedisTheory]
    [InlineData(0, 0)]
    [InlineData(1, 0.55)]
    public async Task Gap_RefusesNoRequestWithAShortWait(double wait, double delay)
    {
        await using var rig = await RedisRig.StartAsync(masters: 3);
        using var busy = NewService(rig, takesTurns: true);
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
        using var service = NewService(rig, takesTurns: true);
        var first = await service.TakeAsync(Key);
        _clock.Advance(5);
        await service.ReleaseAsync(first);

        Assert.True((await service.TakeAsync(Key, wait: LockRequests.Patience)).Token > first.Token);
    }

    /// <summary>Takes the lock twice in a row, which begins a turn.</summary>
    private static async Task<LockGrant> TakeAgainAsync(LocalLockService busy)
    {
        await busy.ReleaseAsync(await busy.TakeAsync(Key));
        return await busy.TakeAsync(Key);
    }

    private LocalLockService NewService(RedisRig rig, bool takesTurns) =>
        new(new LocalLockOptions { Store = rig.Store(options => options with { TakeTurns = takesTurns }) }, _clock);

    /// <summary>Holds the lock for a whole turn, and releases it with a local waiter in the queue.</summary>
    private async Task<Task<AcquireReply>> QueueAfterThreeSecondsAsync(LocalLockService busy)
    {
        var first = await TakeAgainAsync(busy);
        _clock.Advance(3);
        var next = busy.AcquireAsync(Key, LockRequests.New(wait: LockRequests.Patience)).AsTask();
        await Poll.UntilAsync(
            async () => (await busy.GetAsync(Key)).WaiterCount == 1, "a waiter", LockRequests.Patience);
        await busy.ReleaseAsync(first);
        return next;
    }
}

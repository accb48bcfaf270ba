using LockActors.DistributedLock;
using LockActors.TestKit;
using Medallion.Threading;

namespace LockActors.Client.Tests;

/// <summary>Which waits are given up as deadlocks, and which are not.</summary>
public class DeadlockTests : DeadlockTestBase
{
    /// <summary>In one client they wait in its own line first.</summary>
    [Fact]
    public async Task Flows_OfOneClient_ThatWaitForEachOther_LoseOneWait()
    {
        var ends = await RunAsync(
            gate => TakeAsync(First, gate, ["a", "b"]), gate => TakeAsync(First, gate, ["b", "a"]));

        Assert.Equal([false, true], ends.Order());
    }

    [Theory]
    [InlineData(3)]
    [InlineData(8)]
    public async Task Flows_ThatWaitInACircle_LoseOneWait(int count)
    {
        var ends = await RunAsync([.. Enumerable.Range(0, count).Select<int, Func<Task, Task<bool>>>(at =>
            gate => TakeAsync(at % 2 == 0 ? First : Second, gate, [$"{at}", $"{(at + 1) % count}"]))]);

        Assert.Single(ends, static got => !got);
    }

    /// <summary>By its clock the one that asked first is the youngest. It finds the deadlock by a later look.</summary>
    [Fact]
    public async Task Flows_WhoseClocksDiffer_LoseOneWait()
    {
        using var fast = new LockClient(Service, time: new FastClock(Clock));
        var late = new TaskCompletionSource();
        var right = TakeAsync(First, late.Task, ["b", "a"]);
        var both = Task.WhenAll(TakeAsync(fast, Task.CompletedTask, ["a", "b"]), right);
        await PassAsync(TimeSpan.FromSeconds(5));
        Assert.False(both.IsCompleted);

        late.SetResult();
        await EndAsync(both);

        var ends = await both;
        Assert.Equal([false, true], ends);
    }

    [Fact]
    public async Task Flow_ThatWaitsForItsOwnLock_IsToldSoByTheTimeout()
    {
        await using var held = await First.AcquireAsync("k");
        var again = Second.AcquireAsync("k", new AcquireOptions { Wait = TimeSpan.FromSeconds(5) }).AsTask();

        Clock.Advance(6);

        var error = await Assert.ThrowsAsync<LockTimeoutException>(() => again.Soon());
        Assert.Contains("The caller already holds this lock", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Timeout_OfAReaderThatWantsToWrite_AdvisesAnUpgrade()
    {
        await using var reader = await First.AcquireAsync("a", new() { Mode = LockMode.Shared });

        var error = await Assert.ThrowsAsync<LockTimeoutException>(
            async () => await First.AcquireAsync("a", new() { Wait = TimeSpan.Zero }));

        Assert.Contains("The caller holds a read lock on it", error.Message, StringComparison.Ordinal);
        Assert.Contains(nameof(LockMode.Upgradeable), error.Message, StringComparison.Ordinal);
        Assert.DoesNotContain(nameof(ReentrancyScope), error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Reader_ThatWantsToWriteWhileAnotherUpgrades_IsTold_AndTheOtherWrites()
    {
        var upgrades = await OutsideThisFlow(
            () => First.AcquireAsync("k", Patient with { Mode = LockMode.Upgradeable }).AsTask());
        var reads = await Second.AcquireAsync("k", Reading);
        var upgrade = await OutsideThisFlow(() => Task.FromResult(upgrades.TryUpgradeAsync().AsTask()));
        Clock.Advance(Step);

        var writes = Second.AcquireAsync("k", Patient).AsTask();
        await EndAsync(writes);

        await Assert.ThrowsAsync<LockDeadlockException>(() => writes);
        await reads.ReleaseAsync();
        Assert.True(await upgrade.Soon());
    }

    /// <summary>As tests and scripts do: one flow plays several parties, and releases what they wait for.</summary>
    [Fact]
    public async Task Flow_ThatDoesNotAwaitItsWaits_GoesOn()
    {
        var a = await First.AcquireAsync("a");
        var b = await Second.AcquireAsync("b");
        var waits = new[] { First.AcquireAsync("b", Patient).AsTask(), Second.AcquireAsync("a", Patient).AsTask() };
        await PassAsync(TimeSpan.FromSeconds(20));
        Assert.All(waits, static wait => Assert.False(wait.IsCompleted));

        await a.ReleaseAsync();
        await b.ReleaseAsync();

        Assert.All(await Task.WhenAll(waits).Soon(), static handle => Assert.True(handle.IsHeld));
    }

    /// <summary>The holder starts a task that waits, and goes on without it: from outside that is a deadlock.</summary>
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Task_ThatIsNotAwaited_CountsAsItsHoldersWait_UnlessItSaysNot(bool detects)
    {
        var (holds, go) = (new TaskCompletionSource(), new TaskCompletionSource());
        var other = Task.Run(async () =>
        {
            await using var b = await Second.AcquireAsync("b");
            holds.SetResult();
            await go.Task;
            await using var a = await Second.AcquireAsync("a", Patient);
        });
        await holds.Task.Soon();
        var held = await First.AcquireAsync("a");
        go.SetResult();
        await Poll.UntilAsync(async () => (await Service.GetAsync("a")).WaiterCount == 1, "the wait", Moment);

        Clock.Advance(Step);
        var task = First.AcquireAsync("b", Patient with { DetectDeadlocks = detects }).AsTask();
        await PassAsync(TimeSpan.FromSeconds(5));
        if (detects)
        {
            await EndAsync(task);
        }

        await held.ReleaseAsync();
        await other.Soon();
        if (detects)
        {
            await Assert.ThrowsAsync<LockDeadlockException>(() => task);
        }
        else
        {
            Assert.True((await task.Soon()).IsHeld);
        }
    }

    /// <summary>Many flows that take some of few locks, some of them to read. In one order they never wait for each
    /// other; in any order each deadlock costs one of them a wait, and all end.</summary>
    [Theory]
    [InlineData(true, false)]
    [InlineData(true, true)]
    [InlineData(false, false)]
    [InlineData(false, true)]
    [Trait(TestLength.Name, TestLength.Medium)]
    public async Task Storm_OfFlows_Ends_AndWithoutADeadlockLosesNoWait(bool ordered, bool reads)
    {
        const int Flows = 12;
        var random = new Random(1);
        var lost = 0;
        foreach (var round in Enumerable.Range(0, TestLength.Of(2, 40)))
        {
            var ends = await RunAsync([.. Enumerable.Range(0, Flows).Select<int, Func<Task, Task<bool>>>(at =>
            {
                var some = Enumerable.Range(0, 6).OrderBy(_ => random.Next()).Take(3);
                LockKey[] keys = [.. (ordered ? some.Order() : some).Select(key => (LockKey)$"{round}/{key}")];
                var how = Patient with { Mode = reads && at % 2 == 0 ? LockMode.Shared : default };
                return gate => TakeAsync(at % 3 == 0 ? Second : First, gate, keys, how);
            })]);

            lost += ends.Count(static got => !got);
        }

        Assert.Equal(ordered, lost == 0);
    }

    /// <summary>The other reader waits for a lock that the upgrading one holds.</summary>
    [Fact]
    public async Task Upgrade_WithoutEnd_ThatIsPartOfADeadlock_SaysSo_ThroughDistributedLock()
    {
        using var client = new LockClient(Service, new() { Acquire = Patient }, Clock);
        var locks = new DistributedLockProvider(client);
        await using var a = await locks.CreateLock("a").AcquireAsync();
        await using var raises = await locks.CreateUpgradeableReaderWriterLock("k").AcquireUpgradeableReadLockAsync();
        var reader = OutsideThisFlow(() => TakeAsync(Second, Task.CompletedTask, ["k", "a"], Reading));
        await Poll.UntilAsync(async () => (await Service.GetAsync("a")).WaiterCount == 1, "the reader to wait", Moment);
        Clock.Advance(Step);

        var upgrade = raises.UpgradeToWriteLockAsync().AsTask();
        await EndAsync(upgrade.ContinueWith(static _ => { }, TaskScheduler.Default));

        await Assert.ThrowsAsync<DeadlockException>(() => upgrade);
        await a.DisposeAsync();
        Assert.True(await reader.Soon());
    }

    [Fact]
    public async Task Try_ThatIsPartOfADeadlock_IsNull_AndASetThrows()
    {
        var ends = await RunAsync(
            async gate =>
            {
                await using var a = await First.AcquireAllAsync(["a"]);
                await gate;
                await using var b = await Second.TryAcquireAsync("b", Patient);
                return b is not null;
            },
            async gate =>
            {
                await using var b = await First.AcquireAllAsync(["b"]);
                await gate;
                try
                {
                    await using var others = await Second.AcquireAllAsync(["a", "c"], Patient);
                    return true;
                }
                catch (LockDeadlockException)
                {
                    return false;
                }
            });

        Assert.Single(ends, static got => got);
        Assert.NotNull(await First.TryAcquireAsync("c"));
    }

    [Fact]
    public async Task Wait_CostsNoQuestion_WithinAQuarterOfASecond_NorWithoutAnotherLock()
    {
        var questions = 0;
        var service = Interposed.Before(Service, (method, _) =>
        {
            questions += method == nameof(ILockService.FindDeadlockAsync) ? 1 : 0;
            return null;
        });
        using var client = new LockClient(service, time: Clock);
        var a = await First.AcquireAsync("a");
        var alone = Task.Run(async () =>
        {
            using var another = new LockClient(service, time: Clock);
            await using var held = await another.AcquireAsync("a", Patient);
        });
        await Poll.UntilAsync(async () => (await Service.GetAsync("a")).WaiterCount == 1, "the wait", Moment);
        await PassAsync(TimeSpan.FromSeconds(5));
        Assert.Equal(0, questions);

        await using var b = await client.AcquireAsync("b");
        var wait = client.AcquireAsync("a", Patient).AsTask();
        Clock.Advance(TimeSpan.FromMilliseconds(249));
        Assert.Equal(0, questions);
        Clock.Advance(TimeSpan.FromMilliseconds(1));
        await Poll.UntilAsync(() => questions == 1, "the first question", Moment);
        await a.ReleaseAsync();
        await alone.Soon();
        await (await wait.Soon()).ReleaseAsync();
    }

    private static AcquireOptions Reading => Patient with { Mode = LockMode.Shared };

    private static Task<T> OutsideThisFlow<T>(Func<Task<T>> begin)
    {
        using (ExecutionContext.SuppressFlow())
        {
            return Task.Run(begin);
        }
    }

    /// <summary>Runs with another clock, whose wall clock is an hour ahead.</summary>
    private sealed class FastClock(SimClock clock) : TimeProvider
    {
        public override long TimestampFrequency => clock.TimestampFrequency;

        public override long GetTimestamp() => clock.GetTimestamp();

        public override DateTimeOffset GetUtcNow() => clock.GetUtcNow() + TimeSpan.FromHours(1);

        public override ITimer CreateTimer(
            TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period) =>
            clock.CreateTimer(callback, state, dueTime, period);
    }
}

using System.Collections.Concurrent;
using LockActors.Actors;
using LockActors.TestKit;

namespace LockActors.Client.Tests;

/// <summary>Which locks count as held by the code that waits, and what becomes of its place in the line.</summary>
public class AmbientLocksTests : DeadlockTestBase
{
    private static readonly TimeSpan Work = TimeSpan.FromSeconds(1);

    /// <summary>Each job releases its lock by itself, while its dispatcher waits for the next one. The client has seen
    /// such releases, and gives later ones their time.</summary>
    [Fact]
    [Trait(TestLength.Name, TestLength.Medium)]
    public async Task Dispatchers_WhoseJobsReleaseTheirLocks_AreInNoDeadlock()
    {
        await RunAsync(
            gate => DispatchAsync(First, gate, Work * 8, "2"), gate => DispatchAsync(First, gate, Work * 6, "1", "2"));

        await RunAsync(
            gate => DispatchAsync(First, gate, Work, "a", "b"), gate => DispatchAsync(First, gate, Work, "b", "a"));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Waiter_ThatHoldsAnotherLock_KeepsItsPlaceInItsClient(bool detects)
    {
        var how = Patient with { DetectDeadlocks = detects };
        var order = new List<int>();
        async Task WaitAsync(int name, bool holdsAnother)
        {
            await using var other = holdsAnother ? await First.AcquireAsync("x", how) : null;
            await using var handle = await First.AcquireAsync("k", how);
            order.Add(name);
        }

        var first = await OneAsync(First, "k");
        Task[] waits = [WaitAsync(1, true), WaitAsync(2, false), WaitAsync(3, false), WaitAsync(4, false)];
        await PassAsync(TimeSpan.FromSeconds(1));

        await first.ReleaseAsync();
        await EndAsync(Task.WhenAll(waits));

        Assert.Equal([1, 2, 3, 4], order);
    }

    [Fact]
    public async Task Locks_ThatWereAskedForAtOnce_Count()
    {
        // Neither is free at first, so that both waits are open at once.
        ILockHandle[] before = [await OneAsync(Second, "a"), await OneAsync(Second, "b")];

        var ends = await RunAsync(
            async gate =>
            {
                await using var z = await Second.AcquireAsync("z");
                await gate;
                return await TakeAsync(Second, gate, ["a"]);
            },
            async gate =>
            {
                Task<ILockHandle>[] asked =
                    [First.AcquireAsync("a", Patient).AsTask(), First.AcquireAsync("b", Patient).AsTask()];
                await Task.WhenAll(before.Select(static handle => handle.ReleaseAsync().AsTask()));
                var held = await Task.WhenAll(asked);
                var got = await TakeAsync(First, gate, ["z"]);
                await Task.WhenAll(held.Select(static handle => handle.ReleaseAsync().AsTask()));
                return got;
            });

        Assert.Single(ends, static got => !got);
    }

    /// <summary>It is released while its code waits, which does not await that wait.</summary>
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Lock_ThatTakesNoPartInDeadlocks_CountsNowhere(bool asSet)
    {
        var off = Patient with { DetectDeadlocks = false };

        await RunAsync(
            gate => TakeAsync(Second, gate, ["b", "a"]),
            async gate =>
            {
                IAsyncDisposable a =
                    asSet ? await First.AcquireAllAsync(["a"], off) : await First.AcquireAsync("a", off);
                await gate;
                var later = First.AcquireAsync("b", Patient).AsTask();
                await Task.Delay(Work * 3, Clock);
                await a.DisposeAsync();
                return await (await later).ReleaseAsync();
            });
    }

    /// <summary>A lease id is a secret between a client and its own service.</summary>
    [Fact]
    public async Task Lock_OfAnotherService_IsNotToldToThisOne()
    {
        var told = new ConcurrentQueue<HeldLock>();
        using var inner = new LocalLockService(time: Clock);
        var service = Interposed.Before(inner, (method, arguments) =>
        {
            if (method == nameof(ILockService.FindDeadlockAsync))
            {
                ((DeadlockQuery)arguments[1]!).Held.ToList().ForEach(told.Enqueue);
            }

            return null;
        });
        using var client = new LockClient(service, time: Clock);
        var k = await OneAsync(client, "k");
        await using var elsewhere = await First.AcquireAsync("elsewhere");
        await using var here = await client.AcquireAsync("here");

        var wait = client.AcquireAsync("k", Patient).AsTask();
        await Poll.UntilAsync(
            () =>
            {
                Clock.Advance(Step);
                return !told.IsEmpty;
            },
            "a question",
            Moment);
        await k.ReleaseAsync();
        await (await wait.Soon()).ReleaseAsync();

        Assert.All(told, static held => Assert.Equal("here", held.Key.Value));
    }

    [Fact]
    public async Task Holder_OfManyLocks_IsFound()
    {
        var many = Enumerable.Range(0, DeadlockQuery.MaxHeld).Select(static at => (LockKey)$"{at}");

        var ends = await RunAsync(
            gate => TakeAsync(First, gate, [.. many, "x"]), gate => TakeAsync(Second, gate, ["x", "0"]));

        Assert.Single(ends, static got => !got);
    }

    [Fact]
    public async Task Holder_ThatGotWhatItWaitedFor_IsSoonShownSo()
    {
        var b = await OneAsync(Second, "b");
        await using var a = await First.AcquireAsync("a");
        var wait = First.AcquireAsync("b", Patient).AsTask();
        await PassAsync(TimeSpan.FromSeconds(5));
        await Poll.UntilAsync(
            async () => (await Service.GetAsync("a")).Holder!.WaitsFor is [var awaited] && awaited == "b",
            "what it waits for", Moment);

        await b.ReleaseAsync();
        await (await wait.Soon()).ReleaseAsync();

        await Poll.UntilAsync(
            async () =>
            {
                Clock.Advance(Step);
                return (await Service.GetAsync("a")).Holder!.WaitsFor.Count == 0;
            },
            "the end of the wait to show",
            Moment);
    }

    /// <summary>Takes a lock for another flow.</summary>
    private static async Task<ILockHandle> OneAsync(LockClient client, LockKey key) => await client.AcquireAsync(key);

    private async Task<bool> DispatchAsync(
        LockClient client, Task gate, TimeSpan work, params LockKey[] jobs)
    {
        var running = new List<Task>();
        foreach (var job in jobs)
        {
            running.Add(WorkAsync(await client.AcquireAsync(job, Patient), work));
            await gate;
        }

        await Task.WhenAll(running);
        return true;
    }

    private async Task WorkAsync(ILockHandle handle, TimeSpan work)
    {
        await Task.Delay(work, Clock);
        await handle.DisposeAsync();
    }
}

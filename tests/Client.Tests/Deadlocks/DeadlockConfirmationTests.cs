using LockActors.TestKit;

namespace LockActors.Client.Tests;

/// <summary>For how long a cycle of waits must stand before it counts as a deadlock.</summary>
public class DeadlockConfirmationTests : DeadlockTestBase
{
    [Fact]
    public async Task Task_ThatAHolderStartsAndDoesNotAwait_GetsItsLock()
    {
        var go = new TaskCompletionSource();
        var other = TakeAsync(Second, go.Task, ["b", "a"], new());
        var held = await First.AcquireAsync("a");
        go.SetResult();
        await Poll.UntilAsync(async () => (await Service.GetAsync("a")).WaiterCount == 1, "the wait", Moment);
        Inline.Run(() => Clock.Advance(1));

        var task = TakeAsync(First, go.Task, ["b"], new());
        Inline.Run(() => Clock.Advance(9));
        await held.ReleaseAsync();

        Assert.Equal((true, true), (await other.Soon(), await task.Soon()));
    }

    /// <summary>The first look comes after a quarter of a second.</summary>
    [Theory]
    [InlineData(600, null, 10.25)]
    [InlineData(6, null, 2.25)]
    [InlineData(600, true, 1)]
    public async Task Cycle_ThatStands_EndsTheWait(int wait, bool? detects, double seconds)
    {
        var how = new AcquireOptions { Wait = TimeSpan.FromSeconds(wait) };
        how = detects is { } given ? how with { DetectDeadlocks = given } : how;

        Assert.Equal(seconds, await LastLookAsync(how, static _ => "ann"));
    }

    [Fact]
    public async Task Cycle_WithAnotherHolder_MustStandAnew() =>
        Assert.Equal(15, await LastLookAsync(new(), static second => second < 5 ? "ann" : "bob"));

    [Fact]
    public async Task Cycles_ThatAreFoundInTurn_EndTheWait()
    {
        var looks = 0;

        Assert.InRange(await LastLookAsync(new(), _ => looks++ % 2 == 0 ? "ann" : "bob"), 10, 12);
    }

    /// <summary>The earlier wait had lasted for 8 s when other code released its caller's lock.</summary>
    [Theory]
    [InlineData(true, 0, 1.5)]
    [InlineData(true, 600, 1)]
    [InlineData(false, 0, 16.25)]
    [InlineData(false, 299, 16.25)]
    [InlineData(false, 600, 10.25)]
    public async Task Cycle_AfterAWaitThatBlockedNoRelease_MustStandLongerForAWhile(
        bool isExplicit, int secondsLater, double seconds)
    {
        Assert.Equal(seconds, await LastLookAsync(isExplicit ? Patient : new(), static _ => "ann", WaitAsync));

        async Task WaitAsync(LockClient client)
        {
            await Service.AcquireAsync("busy", Some.LockRequest(2, ttl: 600));
            var held = await client.AcquireAsync("passed-on");
            var wait = client.TryAcquireAsync("busy", new() { Wait = TimeSpan.FromSeconds(9) }).AsTask();
            Inline.Run(() => Clock.Advance(8));
            await held.ReleaseAsync();
            Inline.Run(() => Clock.Advance(Math.Max(2, secondsLater)));
            Assert.Null(await wait.Soon());
        }
    }

    /// <summary>The second at which a wait is given up whose looks all find a cycle through a holder.</summary>
    private async Task<double> LastLookAsync(
        AcquireOptions how, Func<double, string> holderAt, Func<LockClient, Task>? before = null)
    {
        var (begun, last) = (Clock.Now, 0.0);
        var service = Interposed.Before(Service, (method, arguments) =>
        {
            if (method != nameof(ILockService.FindDeadlockAsync) || $"{arguments[0]}" != "b")
            {
                return null;
            }

            last = (Clock.Now - begun).TotalSeconds;
            return new ValueTask<IReadOnlyList<DeadlockLink>>([new("b", holderAt(last)), new("a", "me")]);
        });
        using var client = new LockClient(service, time: Clock);
        await (before?.Invoke(client) ?? Task.CompletedTask);
        begun = Clock.Now;
        await Service.AcquireAsync("b", Some.LockRequest(1, ttl: 600));
        var wait = TakeAsync(client, Task.CompletedTask, ["a", "b"], how);

        Inline.Run(() => Clock.Advance(20));

        Assert.False(await wait.Soon());
        return Math.Round(last, 2);
    }
}

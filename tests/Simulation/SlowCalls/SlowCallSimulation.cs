using LockActors.Client;
using LockActors.Client.Orleans;
using LockActors.TestKit;

namespace LockActors.Simulation.SlowCalls;

/// <summary>Every call of one client takes seconds, as behind a slow call filter or under overload. Its acquires must
/// succeed, at the grain and at its standby. If it exits, it must block the lock only for a bounded time.</summary>
internal sealed class SlowCallSimulation
{
    private static readonly LockLimits Limits = LockLimits.Default;
    private static readonly TimeSpan Slack = TimeSpan.FromMilliseconds(200);
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(1);

    private readonly SlowCallScenario _scenario;
    private readonly Random _productRandom;
    private readonly Simulator _simulator;
    private readonly SlowCluster _cluster;
    private readonly Node _slowNode;
    private readonly LockClient _slow;
    private readonly LockClient _fast;
    private readonly TimeSpan _callDelay;
    private readonly TimeSpan _answerDelay;
    private readonly AcquireOptions _options;

    public SlowCallSimulation(SlowCallScenario scenario, SlowCallRoute route, int seed)
    {
        _scenario = scenario;
        SharedRandom.Seed(_productRandom = new(seed));
        _simulator = new(seed);
        _cluster = new(_simulator, route);
        var isSkewed = scenario == SlowCallScenario.ExitWithSkewedClock;
        _callDelay = TimeSpan.FromSeconds(isSkewed ? 0 : Any(0.6, 1.2, 2.2, 3.5));
        _answerDelay = _callDelay.TotalSeconds < 2 ? Any(TimeSpan.Zero, _callDelay) : TimeSpan.Zero;
        _slowNode = NewNode("slow client", clockError: TimeSpan.FromSeconds(isSkewed ? 60 : 0.025));
        _slow = Connect(_slowNode, _callDelay, _answerDelay);
        _fast = Connect(NewNode("fast client", TimeSpan.Zero), TimeSpan.Zero, TimeSpan.Zero);
        var mode = scenario switch
        {
            SlowCallScenario.Reentry => LockMode.Exclusive,
            SlowCallScenario.Joining or SlowCallScenario.JoiningAfterFailover =>
                Any(LockMode.Shared, LockMode.Semaphore),
            SlowCallScenario.Upgrade or SlowCallScenario.UpgradeBesideReader => LockMode.Upgradeable,
            _ => Any(Enum.GetValues<LockMode>()),
        };
        var hasScope = scenario == SlowCallScenario.Reentry || (mode == LockMode.Exclusive && Any(false, true));
        _options = new()
        {
            Mode = mode,
            Limit = mode == LockMode.Semaphore ? 2 : 0,
            ReentrancyScope = hasScope ? Some.Scope("a") : default,

            // A short wait may end while the silo is silent.
            Wait = route == SlowCallRoute.Failover ? Patience : Any(TimeSpan.Zero, TimeSpan.FromSeconds(1), Patience),
        };
    }

    /// <summary>Runs seeds, and prints each failure. For a process after <see cref="QuietPool.Narrow"/>.</summary>
    /// <returns>The exit code.</returns>
    public static async Task<int> RunAsync(SlowCallScenario scenario, SlowCallRoute route, Seeds seeds)
    {
        var failures = 0;
        for (var seed = seeds.First; seed <= seeds.Last; seed++)
        {
            var run = new SlowCallSimulation(scenario, route, seed);
            if (await run.FindFailureAsync() is { } failure)
            {
                Console.WriteLine($"slow {scenario} {route} {seed}, {run}: {failure.Message}");
                failures++;
            }
        }

        Console.WriteLine($"{seeds.Count} runs, {failures} failed");
        return failures == 0 ? 0 : 1;
    }

    public override string ToString() => $"{_options.Mode}, wait {_options.Wait.TotalSeconds} s, calls take "
        + $"{_callDelay.TotalSeconds} + {_answerDelay.TotalSeconds} s";

    private async Task<Exception?> FindFailureAsync()
    {
        var run = _scenario switch
        {
            SlowCallScenario.FreeLock => HoldAndReleaseAsync(AcquireAsync(_options)),
            SlowCallScenario.HeldLock => WaitForHeldLockAsync(),
            SlowCallScenario.Reentry => HoldBesideAsync(_slow),
            SlowCallScenario.Joining => HoldBesideAsync(_fast),
            SlowCallScenario.JoiningAfterFailover => JoinAfterFailoverAsync(),
            SlowCallScenario.Upgrade => UpgradeAsync(),
            SlowCallScenario.UpgradeBesideReader => UpgradeBesideReaderAsync(),
            _ => ExitAsync(),
        };
        await QuietPool.RunAsync(() =>
        {
            SharedRandom.Seed(_productRandom);
            return !run.IsCompleted && _simulator.RunNext(10 * Patience);
        });
        return run.IsCompleted
            ? run.Exception?.InnerException ?? _cluster.Errors.FirstOrDefault()
                ?? (_cluster.HasWithdrawnGrant ? new TimeoutException("the standby has withdrawn its grant") : null)
            : new TimeoutException("the run does not end");
    }

    private async Task WaitForHeldLockAsync()
    {
        var holder = await _fast.AcquireAsync(Some.Key);
        var waiting = AcquireAsync(_options with { Wait = Patience });
        await DelayAsync(_simulator.Between(0, 15));
        await holder.DisposeAsync();
        await HoldAndReleaseAsync(waiting);
    }

    private async Task HoldBesideAsync(LockClient other)
    {
        await using var first = await other.AcquireAsync(Some.Key, _options);
        await HoldAndReleaseAsync(AcquireAsync(_options));
    }

    private async Task JoinAfterFailoverAsync()
    {
        await using var first = await _fast.AcquireAsync(Some.Key, _options);
        _cluster.FailOverAfter(TimeSpan.Zero);
        await DelayAsync(SlowCluster.Survey);
        await HoldAndReleaseAsync(AcquireAsync(_options));
    }

    private async Task UpgradeAsync()
    {
        var handle = await AcquireAsync(_options);
        Assert.True(await handle.TryUpgradeAsync(_options.Wait), "the upgrade is refused");
        Assert.Null(await _fast.TryAcquireAsync(Some.Key, new() { Mode = LockMode.Shared, Wait = TimeSpan.Zero }));
        await HoldAndReleaseAsync(Task.FromResult(handle));
    }

    private async Task UpgradeBesideReaderAsync()
    {
        var reader = await _fast.AcquireAsync(Some.Key, new() { Mode = LockMode.Shared });
        var handle = await AcquireAsync(_options);
        var upgrading = handle.TryUpgradeAsync(Patience).AsTask();
        await DelayAsync(_simulator.Between(0, 15));
        Assert.False(upgrading.IsCompleted, "the upgrade does not wait for the reader");
        await reader.DisposeAsync();
        Assert.True(await upgrading, "the upgrade is refused");
        await HoldAndReleaseAsync(Task.FromResult(handle));
    }

    /// <summary>A client that is only slow may block the lock until its liveness and confirm windows have ended. A
    /// wrong clock must not lengthen the confirm window of a waiter that has polled.</summary>
    private async Task ExitAsync()
    {
        var isSkewed = _scenario == SlowCallScenario.ExitWithSkewedClock;
        var holder = await _fast.AcquireAsync(Some.Key);
        _ = AcquireAsync(_options with { Wait = Patience }).Observed();
        await DelayAsync(_simulator.Between(isSkewed ? 2 : 0, 8));
        _slowNode.Kill();
        await DelayAsync(_callDelay + _simulator.Between(0, 6));
        var releasedAt = _simulator.Now;
        await holder.DisposeAsync();

        await using var next = await _fast.AcquireAsync(Some.Key, new() { Wait = Patience });

        var lastCall = _cluster.LastServedAt[_slowNode];
        var due = (isSkewed ? releasedAt : lastCall + Limits.LivenessWindow) + Limits.ConfirmWindow + Slack;
        Assert.True(
            _simulator.Now <= due || _simulator.Now <= releasedAt + Slack,
            $"the lock is blocked until {(_simulator.Now - lastCall).TotalSeconds:0.0} s after the last call");
    }

    /// <summary>Holds a lock for longer than any confirm window.</summary>
    private async Task HoldAndReleaseAsync(Task<ILockHandle> acquiring)
    {
        await using var handle = await acquiring;
        await DelayAsync(2 * Limits.LivenessWindow);
        await handle.RenewAsync();
        Assert.Null(await _fast.TryAcquireAsync(Some.Key, new() { Wait = TimeSpan.Zero }));
    }

    private Task<ILockHandle> AcquireAsync(AcquireOptions options) => _slow.AcquireAsync(Some.Key, options).AsTask();

    private Task DelayAsync(TimeSpan span) => Task.Delay(span, _cluster.Node);

    private Node NewNode(string name, TimeSpan clockError) => new(_simulator, _simulator.NewClock(0, clockError), name);

    private LockClient Connect(Node node, TimeSpan callDelay, TimeSpan answerDelay) => new(
        new OrleansLockService(_cluster.Connect(node, callDelay, answerDelay), null, node),
        new() { MaxLocalHandoffs = 0, Acquire = new() { DetectDeadlocks = false } },
        node);

    private T Any<T>(params T[] choices) => choices[_simulator.Random.Next(choices.Length)];
}

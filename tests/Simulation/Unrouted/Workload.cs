using LockActors.Client;

namespace LockActors.Simulation.Unrouted;

/// <summary>What the callers of an episode do. Each flow of work has its own processes.</summary>
internal sealed class Workload(UnroutedSimulation run)
{
    /// <summary>A waiting re-entry outlasts every pause.</summary>
    private static readonly TimeSpan ReentryWait = TimeSpan.FromSeconds(12);

    /// <summary>The scopes, which every episode uses again.</summary>
    private readonly ReentrancyScope[] _scopes = [ReentrancyScope.New(), ReentrancyScope.New()];
    private readonly List<Hold> _remainingReaders = [];
    private int _lastCaller;

    /// <summary>The readers that have given up an upgrade, and hold their read lock beyond the episode.</summary>
    public IReadOnlyList<Hold> RemainingReaders => _remainingReaders;

    private Simulator Simulator => run.Simulator;

    public Task RunAsync() =>
        Task.WhenAll(Enumerable.Range(0, Simulator.Random.Next(1, 5)).Select(RunFlowAsync).ToList());

    /// <summary>Adds a caller that waits for the exclusive lock.</summary>
    public Task RunRivalAsync() => UseLockAsync(new() { Wait = Simulator.Between(5, 15) });

    public async Task ReleaseRemainingReadersAsync()
    {
        await Task.WhenAll(_remainingReaders.ConvertAll(static hold => hold.Caller.ReleaseAsync(hold)));
        _remainingReaders.Clear();
    }

    private async Task RunFlowAsync(int number)
    {
        await run.DelayUpToAsync(number == 0 ? 2 : 6);
        var kind = run.Settings.Workload;
        kind = kind != WorkloadKind.Mixed ? kind : Simulator.Chance(0.5) ? WorkloadKind.Scopes : WorkloadKind.Upgrades;
        kind = number > 0 && Simulator.Chance(0.35) ? WorkloadKind.Exclusive : kind;
        var options = new AcquireOptions { Wait = Simulator.Chance(0.3) ? TimeSpan.Zero : Simulator.Between(1, 8) };
        await (kind switch
        {
            WorkloadKind.Scopes when number < _scopes.Length =>
                UseScopeAsync(options with { ReentrancyScope = _scopes[number] }),
            WorkloadKind.Upgrades when number == 0 || Simulator.Chance(0.3) =>
                UpgradeAsync(options with { Mode = LockMode.Upgradeable }),
            WorkloadKind.Upgrades => UseLockAsync(options with { Mode = LockMode.Shared }),
            WorkloadKind.Permits => UseLockAsync(
                options with { Limit = HoldChecker.Limit, Permits = Simulator.Chance(0.2) ? 2 : 1 }),
            _ => UseLockAsync(options),
        });
    }

    private async Task UseLockAsync(AcquireOptions options)
    {
        if (await NewCaller().TryAcquireAsync(options, DrawCancellation(0.15)) is { } hold)
        {
            await WorkAsync(hold);
            await ReleaseAndMaybeExitAsync(hold);
        }
    }

    private async Task UseScopeAsync(AcquireOptions options)
    {
        var caller = NewCaller();
        for (var leases = Simulator.Chance(0.3) ? 2 : 1; leases > 0; leases--)
        {
            if (await caller.TryAcquireAsync(options) is not { } outer)
            {
                continue;
            }

            var working = WorkAsync(outer);
            var entries = Enumerable.Range(0, Simulator.Random.Next(1, 3))
                .Select(_ => ReenterAsync(Simulator.Chance(0.3) ? caller : NewCaller(), options))
                .ToList();
            var nested = Task.WhenAll(entries.ConvertAll(entry => UseNestedHoldAsync(entry, caller)));

            // The outer hold ends after the nested ones, after they have begun, or regardless of them.
            var order = Simulator.Random.Next(4);
            await Task.WhenAll(working, order == 0 ? nested : order < 3 ? Task.WhenAll(entries) : Task.CompletedTask);
            await caller.ReleaseAsync(outer);
            await nested;
        }
    }

    private async Task<Hold?> ReenterAsync(Caller caller, AcquireOptions options)
    {
        await run.DelayUpToAsync(3);
        var wait = Simulator.Chance(0.5) ? TimeSpan.Zero : ReentryWait;
        return await caller.TryAcquireAsync(options with { Wait = wait }, DrawCancellation(0.1));
    }

    private async Task UseNestedHoldAsync(Task<Hold?> entry, Caller outerCaller)
    {
        if (await entry is { } hold)
        {
            await WorkAsync(hold);
            await (hold.Caller == outerCaller ? outerCaller.ReleaseAsync(hold) : ReleaseAndMaybeExitAsync(hold));
        }
    }

    private async Task UpgradeAsync(AcquireOptions options)
    {
        if (await NewCaller().TryAcquireAsync(options) is not { } hold)
        {
            return;
        }

        await run.DelayUpToAsync(2);
        var wait = Simulator.Chance(0.2) ? TimeSpan.Zero : Simulator.Between(0.2, 3);
        if (!await hold.Caller.TryUpgradeAsync(hold, wait, DrawCancellation(0.3))
            && Simulator.Chance(0.4) && hold.IsValid)
        {
            _remainingReaders.Add(hold);
            return;
        }

        await WorkAsync(hold);
        await ReleaseAndMaybeExitAsync(hold);
    }

    /// <summary>Keeps a lock for a moment, or for some seconds with renewals.</summary>
    private async Task WorkAsync(Hold hold)
    {
        for (var steps = Simulator.Random.Next(4); steps > 0; steps--)
        {
            await run.DelayUpToAsync(3);
            if (Simulator.Chance(0.6))
            {
                await hold.Caller.RenewAsync(hold);
            }
        }

        await run.DelayUpToAsync(0.2);
    }

    private async Task ReleaseAndMaybeExitAsync(Hold hold)
    {
        if (await hold.Caller.ReleaseAsync(hold) && Simulator.Chance(0.5))
        {
            hold.Caller.Exit();
        }
    }

    private TimeSpan? DrawCancellation(double probability) =>
        Simulator.Chance(probability) ? Simulator.Between(0, 2) : null;

    private Caller NewCaller() => new(run, $"client{++_lastCaller}");
}

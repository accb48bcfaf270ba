using LockActors.Monitoring;
using StackExchange.Redis;

namespace LockActors.Redis.Redlock;

/// <summary>Serves the operator of a quorum, who declares it new or restarts its masters one after another.</summary>
internal sealed class QuorumOperations(IReadOnlyList<QuorumGuard> masters, RedisLeaseOptions options, TimeProvider time)
{
    private const int MaxProbes = 4;

    private readonly RedisCommands _commands = new(options);
    private readonly KeyScanner _scanner =
        new(options.KeyPrefix, options.CommandTimeout, time) { KeysPerCommand = ScanCursor.LargePageSize };

    /// <summary>Whether so many masters have started recently that the rest are no majority.</summary>
    public static bool IsTooYoung(IReadOnlyList<QuorumGuard> masters)
    {
        // Each grant asks this, so it allocates no enumerator.
        var rest = masters.Count;
        for (var i = 0; i < masters.Count; i++)
        {
            rest -= masters[i].Status == VoterStatus.Young ? 1 : 0;
        }

        return rest < RedlockQuorum.MajorityOf(masters.Count);
    }

    /// <summary>The last sentence of an error if the quorum looks new, with the full stop before it; otherwise empty.
    /// </summary>
    public static string AdviceFor(IReadOnlyList<QuorumGuard> masters) => IsTooYoung(masters) switch
    {
        true when InitAdvice.WhyImpossible(masters) is { } obstacle => $". Wait until the masters vote; {obstacle}",
        true when InitAdvice.MayBeNew(masters) =>
            $". If this quorum has never granted a lock, let its masters vote with {masters[0].Record.InitCommand}",
        true => $". {InitAdvice.Against}",
        false => "",
    };

    /// <summary>Lets all masters vote, unless one of them shows that locks have been granted.</summary>
    public async Task<QuorumInitResult> InitializeAsync()
    {
        var probes = await Task.WhenAll(masters.Select(ProbeAsync)).ConfigureAwait(false);
        if (probes.All(static probe => probe.Status == VoterStatus.Voter))
        {
            return new(QuorumInitOutcome.AlreadyVoting);
        }

        // Only the runs that were checked are admitted.
        var runs = Array.ConvertAll(probes, static probe => probe.Run);
        var refusals = await Task.WhenAll(masters.Zip(runs, (guard, run) => TryAsync(guard, run, FindUseAsync)))
            .ConfigureAwait(false);
        if (refusals.OfType<QuorumInitResult>().MinBy(static result => result.Outcome) is { } refusal)
        {
            return refusal;
        }

        var failures = await Task.WhenAll(masters.Zip(runs, (guard, run) => TryAsync(guard, run, AdmitAsync)))
            .ConfigureAwait(false);

        // Running processes get the time to notice it, so that the next lock is granted.
        await Task.Delay(2 * YoungMasterWatcher.Interval, time).ConfigureAwait(false);
        return failures.OfType<QuorumInitResult>().FirstOrDefault() ?? new(QuorumInitOutcome.Initialized);
    }

    /// <summary>Lists the reasons why restarting a master now might cost a lock or a grant. Their texts stay the same
    /// while they apply.</summary>
    /// <param name="onUnchecked">Gets the cause if locks can never be listed or read, so that they do not count.
    /// </param>
    public async Task<IReadOnlyList<string>> WhyNoRestartAsync(Action<string>? onUnchecked = null)
    {
        var ofMasters = await Task.WhenAll(masters.Select(WhyNoRestartAsync)).ConfigureAwait(false);
        if (ofMasters.OfType<string>().ToList() is [_, ..] reasons)
        {
            return reasons;
        }

        RedisMaster[] all = [.. masters.Select(static guard => guard.Master)];
        var scans = await Task.WhenAll(all.Select(_scanner.FindLocksAsync)).ConfigureAwait(false);
        var problems = scans.Select(static scan => scan.Problem).OfType<ScanProblem>().ToList();
        if (problems.Find(static problem => !problem.IsPermanent) is { } passing)
        {
            return [passing.Cause];
        }

        // A held lock is on a majority, so the masters that can be scanned may still name it.
        problems.ForEach(problem => onUnchecked?.Invoke(problem.Cause));
        var readers = Array.ConvertAll(all, master => new PlainLockReader(master, options, time));
        var ofLocks = await new HeldLockCheck(readers, options, time)
            .FindReasonsAsync(Array.ConvertAll(scans, static scan => scan.Keys)).ConfigureAwait(false);
        if (Array.Find(readers, static reader => reader.Forbidden is not null) is { } limited)
        {
            onUnchecked?.Invoke($"{limited.Name} does not let this user read all locks, such as '{limited.Forbidden}'");
        }

        return ofLocks;
    }

    private TimeSpan TimeoutOf(QuorumGuard guard) => guard.Master.TimeFor(options.CommandTimeout);

    /// <returns>The master's status, and its run unless it is unknown or a duplicate.</returns>
    private async Task<(VoterStatus Status, MasterRun? Run)> ProbeAsync(QuorumGuard guard)
    {
        // The client library reports a first connection as restored, which can discard the probe that opened it.
        var (status, run) = (VoterStatus.Unknown, (MasterRun?)null);
        for (var i = 0; i < MaxProbes && run is null && (i == 0 || guard.Master.Link.IsConnected); i++)
        {
            status = await guard.GetStatusAsync(TimeoutOf(guard)).ConfigureAwait(false);
            run = status is VoterStatus.Young or VoterStatus.Voter ? guard.RunIf(status) : null;
        }

        // Only a failed lease command records its cause, such as a wrong password.
        if (status == VoterStatus.Unknown || guard.Master.Failure is not null)
        {
            await guard.Master.LoadAsync(_commands.Load(LockKey.HealthProbe), TimeoutOf(guard)).ConfigureAwait(false);
        }

        return (status, run);
    }

    private async Task<QuorumInitResult?> TryAsync(
        QuorumGuard guard, MasterRun? run, Func<QuorumGuard, MasterRun, Task<QuorumInitResult?>> step)
    {
        if (run is not { Id.Length: > 0 })
        {
            return run is null
                ? new(QuorumInitOutcome.Unavailable, guard.WhyNoVote())
                : new(QuorumInitOutcome.NoRunId, $"{guard.Master.Name} does not report its run id");
        }

        try
        {
            return await step(guard, run).ConfigureAwait(false);
        }
        catch (Exception error) when (RedisMaster.IsFailure(error))
        {
            return new(QuorumInitOutcome.Unavailable, DescribeFailure(guard, error));
        }
    }

    private async Task<QuorumInitResult?> FindUseAsync(QuorumGuard guard, MasterRun run)
    {
        var name = guard.Master.Name;
        if (await CallAsync(guard, guard.Record.ReadAdmittedAsync).ConfigureAwait(false) is { } id && id != run.Id)
        {
            return new(QuorumInitOutcome.Used, $"{name} has voted before its restart");
        }

        var (key, problem) = await _scanner.FindUseAsync(guard.Master).ConfigureAwait(false);
        return key is not null ? new(QuorumInitOutcome.Used, $"{name} has the key {key}")
            : problem is not null ? new(QuorumInitOutcome.Unavailable, problem)
            : null;
    }

    private async Task<QuorumInitResult?> AdmitAsync(QuorumGuard guard, MasterRun run)
    {
        await CallAsync(guard, connection => guard.Record.AdmitAsync(connection, run)).ConfigureAwait(false);
        return null;
    }

    private async Task<string?> WhyNoRestartAsync(QuorumGuard guard)
    {
        var name = guard.Master.Name;
        var (status, _) = await ProbeAsync(guard).ConfigureAwait(false);
        var state = await MasterHealth.ReadAsync(guard.Master, options.CommandTimeout, time).ConfigureAwait(false);
        try
        {
            return state switch
            {
                { Up: false } => guard.Master.Failure ?? $"{name} does not answer",
                { ReadOnly: true } => $"{name} is a replica",
                { CatchingUp: true } => $"{name} is catching up",
                _ when status is VoterStatus.Unknown or VoterStatus.Duplicate => $"{guard.WhyNoVote()}",
                _ => await WhyIncompleteAsync(guard, state).ConfigureAwait(false),
            };
        }
        catch (Exception error) when (RedisMaster.IsFailure(error))
        {
            return DescribeFailure(guard, error);
        }
    }

    /// <summary>Explains why a master that answers may lack leases, or returns null.</summary>
    private async Task<string?> WhyIncompleteAsync(QuorumGuard guard, StoreMaster state)
    {
        var name = guard.Master.Name;
        var run = guard.RunIf(guard.Status);
        var asSpare = run?.UptimeAsSpare ?? TimeSpan.Zero;

        if (state.RunTime < OutdatedClients.CompleteAfter(options.MaxTtl)
            && await CallAsync(guard, guard.Record.Outdated.HaveConnectedAsync).ConfigureAwait(false))
        {
            return OutdatedClients.WhyIncomplete(name, options.MaxTtl);
        }

        if (!state.Votes)
        {
            var age = asSpare > TimeSpan.Zero ? "has been a master for" : "has an uptime of";
            var copy = run is { IsVerifiable: false } ? "" : "has caught up, or ";
            return $"{name} has no vote until it {copy}{age} {OptionRanges.Show(options.MaxTtl)}";
        }

        return state.RunTime - asSpare < options.MaxTtl
            && await CallAsync(guard, guard.Record.HasPlaceholdersAsync).ConfigureAwait(false)
                ? $"{name} blocks locks on which the other masters disagreed, until those leases have expired"
                : null;
    }

    private async Task<T> CallAsync<T>(QuorumGuard guard, Func<IConnectionMultiplexer, Task<T>> call)
    {
        var connection = await guard.Master.Link.ConnectAsync().ConfigureAwait(false);
        return await call(connection).Observed().WaitAsync(TimeoutOf(guard), time).ConfigureAwait(false);
    }

    private string DescribeFailure(QuorumGuard guard, Exception error) =>
        $"{guard.Master.Name}: {guard.Master.Outages.CauseOf(error, TimeoutOf(guard))}";
}

using LockActors.Redis.Redlock;

namespace LockActors.Simulation.CatchingUp;

/// <summary>A process that acquires one lock again and again, renews it, and releases it or hands it off. Read locks
/// and semaphores are both shared leases to a master: each renewal writes a journal, and one may rename the
/// lease.</summary>
internal sealed class LockClient
{
    private readonly CatchUpSimulation _run;
    private readonly Simulator _simulator;
    private readonly Workload _work;
    private readonly MasterLink[] _links;
    private long _highestFence;
    private VoteRound? _lastWrite;

    public LockClient(CatchUpSimulation run, Workload work)
    {
        (_run, _simulator, _work) = (run, run.Simulator, work);
        Node = run.NewNode($"client of {work.Key}");
        _links = run.Connect(Node);
        run.Tasks.Add(RunAsync());
    }

    public Node Node { get; }

    private Task PauseAsync(double from, double to) => Task.Delay(_simulator.Between(from, to), Node);

    private async Task RunAsync()
    {
        // The first attempts come at nearly the same moment, so that some of them split the vote.
        await PauseAsync(0.1, 0.11);
        while (true)
        {
            var grant = await TryAcquireAsync(replaced: null);
            while (grant is not null)
            {
                await HoldAsync(grant);
                grant = await EndAsync(grant);
            }

            await PauseAsync(0, _work.LongestPause);
        }
    }

    private async Task<Grant?> TryAcquireAsync(Grant? replaced)
    {
        var isShared = replaced is null && _simulator.Chance(0.5);
        var clock = _run.HasFaults ? 0 : (long)_simulator.Now.TotalMilliseconds;
        var token = Math.Max(_highestFence + 1, clock);
        var place = new Command(CommandKind.Place, _work.Key, _run.NewLease(isShared), token, _work.Ttl)
        {
            Replaces = replaced?.Won.Lease,
            Version = isShared ? 1 : 0,
        };
        var (round, validUntil) = await WriteAsync(place);
        if (validUntil > _simulator.Now)
        {
            _highestFence = token;
            var grant = new Grant(place) { GrantedAt = _simulator.Now, ValidUntil = validUntil };
            _run.Checker.OnGranted(grant);
            _run.Checker.OnEnded(replaced, round);
            _run.Tasks.Add(NoteSplitAsync(grant, round));
            return grant;
        }

        await round.AllRepliesAsync();
        _highestFence = Math.Max(_highestFence, round.Quorum.HighestFence.Value);
        _run.Checker.OnNotAcquired(_work.Key, round.Quorum);
        await WithdrawAsync(place, at => !round.Quorum.HasRefused(at));
        return null;
    }

    private async Task NoteSplitAsync(Grant grant, VoteRound round)
    {
        await round.AllRepliesAsync();
        grant.WonSplitVote = Enumerable.Range(0, _links.Length)
            .Any(at => round.Quorum.HasVoted(at) && round.Quorum.HasRefused(at));
    }

    private async Task HoldAsync(Grant grant)
    {
        var end = _simulator.Now + _simulator.Between(0, _work.LongestHold);
        var (extend, validUntil) = (grant.Won with { Kind = CommandKind.Extend, Replaces = null }, grant.ValidUntil);
        for (var pause = _work.Ttl / 3; _simulator.Now + pause < end;)
        {
            await Task.Delay(pause, Node);
            if (_simulator.Now >= validUntil)
            {
                _run.Checker.OnLost(grant);
                return;
            }

            extend = NextRenewal(extend);
            var (round, renewedUntil) = await WriteAsync(extend);
            if (renewedUntil > _simulator.Now)
            {
                ReleaseFormerName(grant, extend);
                (grant.Won, validUntil, pause) = (extend, renewedUntil, _work.Ttl / 3);
                grant.ValidUntil = grant.IsEnding ? grant.ValidUntil : validUntil;
                continue;
            }

            await round.AllRepliesAsync();
            if (!round.Quorum.IsWon && round.Quorum.IsCertainlyRefused)
            {
                _run.Checker.OnLost(grant);
                return;
            }

            await round.PlaceWhereMissingAsync();
            pause = _simulator.Between(0.02, 0.2);
        }

        await Task.Delay(Engine.TimeMath.Later(end - _simulator.Now, TimeSpan.Zero), Node);
    }

    private Command NextRenewal(Command last) => last switch
    {
        { Version: 0 } => last,
        { Replaces: null } when _simulator.Chance(0.2) =>
            last with { Lease = LeaseNames.Renamed(last.Lease), Replaces = last.Lease, Version = last.Version + 1 },
        _ => last with { Version = last.Version + 1 },
    };

    /// <summary>After a rename, the activation that had the lease before may still release its old name.</summary>
    private void ReleaseFormerName(Grant grant, Command renewed)
    {
        if (_run.HasFaults && renewed.Lease != grant.Won.Lease)
        {
            var removal = grant.Won with { Kind = CommandKind.Remove };
            Node.After(_simulator.Between(0, 5), () => _ = new VoteRound(_run, _links, removal));
        }
    }

    /// <returns>The next grant, if the lock was handed off.</returns>
    private async Task<Grant?> EndAsync(Grant grant)
    {
        // A client that is killed neither releases its lease nor hands it off.
        if (_run.HasFaults && _simulator.Chance(_work.KilledShare))
        {
            return null;
        }

        _run.Checker.OnEnding(grant);
        var lastWrite = _lastWrite;
        if (grant.Won.Version == 0 && _simulator.Chance(0.3) && await TryAcquireAsync(grant) is { } next)
        {
            return next;
        }

        var round = new VoteRound(_run, _links, grant.Won with { Kind = CommandKind.Remove }, lastWrite);
        if (await round.IsWonAsync())
        {
            _run.Checker.OnEnded(grant, round);
        }

        return null;
    }

    /// <returns>The round, and the true time until which it makes the lease valid; zero if it has not won.</returns>
    private async Task<(VoteRound Round, TimeSpan ValidUntil)> WriteAsync(Command command)
    {
        var validUntil = Node.EndOf(RedlockQuorum.Validity(command.Ttl, elapsed: TimeSpan.Zero));
        var round = _lastWrite = new VoteRound(_run, _links, command);
        return (round, await round.IsWonAsync() ? validUntil : TimeSpan.Zero);
    }

    private Task WithdrawAsync(Command written, Func<int, bool> mayHaveIt)
    {
        MasterLink[] links = [.. _links.Where((_, at) => mayHaveIt(at))];
        return links.Length == 0
            ? Task.CompletedTask
            : new VoteRound(_run, links, written with { Kind = CommandKind.Remove }).AllRepliesAsync();
    }
}

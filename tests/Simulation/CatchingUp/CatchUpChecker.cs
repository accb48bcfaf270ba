using LockActors.Redis.Redlock;

namespace LockActors.Simulation.CatchingUp;

/// <summary>Checks the promises of a quorum whose masters restart, and keeps the first one that is broken.</summary>
internal sealed class CatchUpChecker(CatchUpSimulation run)
{
    /// <summary>How often a free lock may be refused without faults, because its clients split the vote.</summary>
    private const int MostSplitVotes = 4;

    /// <summary>How long a grant or a release may take to reach every master without faults.</summary>
    private static readonly TimeSpan LongestWrite = TimeSpan.FromSeconds(0.1);

    private readonly Dictionary<string, List<Grant>> _grants =
        CatchUpSimulation.Keys.ToDictionary(static key => key, static _ => new List<Grant>());

    private readonly Dictionary<string, int> _refusalsWhileFree = [];

    /// <summary>When the votes that a lost lease has left on a key expire.</summary>
    private readonly Dictionary<string, TimeSpan> _mayBeBlockedUntil = [];

    public Finding? Finding { get; private set; }

    /// <summary>The grants whose holders may rely on them now.</summary>
    public IEnumerable<Grant> Valid => All.Where(IsValid);

    private IEnumerable<Grant> All => CatchUpSimulation.Keys.SelectMany(key => _grants[key]);

    private TimeSpan Now => run.Simulator.Now;

    public long LastTokenOf(string key) => _grants[key].LastOrDefault()?.Won.Token ?? 0;

    public void OnGranted(Grant grant)
    {
        var key = grant.Won.Key;
        run.TrailOf(key)?.Add($"{grant} is granted");
        if (_grants[key].Find(IsValid) is { } other)
        {
            Report("Exclusion", key, $"{grant} is granted while {other} is valid");
        }

        if (grant.Won.Token <= LastTokenOf(key))
        {
            Report("RisingTokens", key, $"{grant} has the token {grant.Won.Token} after {LastTokenOf(key)}");
        }

        _grants[key].Add(grant);
        _refusalsWhileFree.Remove(key);
        run.Tally.Grants++;
    }

    public void OnEnding(Grant grant)
    {
        grant.ValidUntil = grant.IsEnding ? grant.ValidUntil : Now;
        grant.EndingName ??= grant.Won.Lease;
    }

    /// <summary>Records that a round has completed the release, the revoke or the hand-off of a grant.</summary>
    public void OnEnded(Grant? grant, VoteRound round)
    {
        if (grant is { EndedOn: [] })
        {
            run.TrailOf(grant.Won.Key)?.Add($"{grant} has ended");
            grant.EndedOn = [.. run.Masters.Where((_, at) => round.Quorum.HasAccepted(at))];
            CheckEnded(grant);
        }
    }

    public void OnLost(Grant grant)
    {
        if (!run.HasFaults && !grant.IsEnding && grant.WonSplitVote)
        {
            run.Tally.ExcusedLosses++;
            _mayBeBlockedUntil[grant.Won.Key] = Now + grant.Won.Ttl;
        }
        else if (!run.HasFaults && !grant.IsEnding)
        {
            Report("NoLoss", grant.Won.Key, $"{grant} is lost");
        }
    }

    public void OnNotAcquired(string key, RedlockQuorum quorum)
    {
        if (run.HasFaults)
        {
            return;
        }

        if (Enumerable.Range(0, run.Masters.Length).Count(quorum.HasVoted) < quorum.Majority)
        {
            Report("NoFailedAcquire", key, "fewer than a majority have voted");
        }

        // A revoke misses a lease that is renamed at the same moment, and the lock then stays held.
        var last = _grants[key].LastOrDefault();
        if (last is { IsEnding: true } && last.EndingName != last.Won.Lease)
        {
            return;
        }

        var freeSince = last?.ValidUntil ?? TimeSpan.Zero;
        if (quorum.Others == 0 || Now < freeSince + LongestWrite || Now < _mayBeBlockedUntil.GetValueOrDefault(key))
        {
            return;
        }

        _refusalsWhileFree[key] = _refusalsWhileFree.GetValueOrDefault(key) + 1;
        if (_refusalsWhileFree[key] > MostSplitVotes)
        {
            Report("NoBlockedKey", key, $"it is refused again and again, but is free since {freeSince}");
        }
    }

    /// <summary>A snapshot can bring back a lease that has ended, whatever the copy does.</summary>
    public void OnRestart(Master master)
    {
        foreach (var grant in All.Where(grant => grant.IsEnding && master[grant.Won.Key].Has(grant.Won.Lease)))
        {
            grant.MayReturn = true;
        }
    }

    public void OnCopied(string key, LockKeys before, LockKeys after)
    {
        var hasChanged = (before.Value, before.Left) != (after.Value, after.Left);
        if (hasChanged && (before is { IsForeign: true, IsFree: false } || ForeignKeys.IsData(key)))
        {
            Report("Ownership", key, $"a copy has changed {before} to {after}");
        }
    }

    /// <summary>A lease that is on every master again must survive a restart like any other.</summary>
    public void OnRepaired(Command won)
    {
        run.Tally.Repairs++;
        if (_grants[won.Key].LastOrDefault() is { } grant
            && run.Masters.All(master => master[won.Key].Value == grant.Won.Lease))
        {
            grant.WonSplitVote = false;
        }
    }

    public void OnVotesWithoutCopy()
    {
        foreach (var grant in All.Where(static grant => grant.IsEnding))
        {
            grant.MayReturn = true;
        }
    }

    public void OnAdmitted(Master master)
    {
        run.Tally.Admissions++;
        foreach (var grant in All)
        {
            CheckEnded(grant);
        }

        foreach (var grant in Valid.Where(grant => !grant.WonSplitVote && Now > grant.GrantedAt + LongestWrite))
        {
            // A snapshot can bring back the marks and pins of an earlier restart, which may refuse the copy.
            var (keys, lease) = (master[grant.Won.Key], grant.Won.Lease);
            if (!run.HasFaults && !keys.Has(lease) && !keys.IsMarked(lease) && keys.Counted is null)
            {
                Report("CompleteCopy", grant.Won.Key, $"{master} is admitted without {grant}");
            }
        }
    }

    /// <summary>Checks the masters themselves, so that a finding does not depend on a rival that comes in time.
    /// </summary>
    public void CheckMasters()
    {
        foreach (var key in CatchUpSimulation.Keys.Where(key => MostVoters(key, IsBelow(LastTokenOf(key)))))
        {
            Report("RisingTokens", key, $"a majority has a counter below the token {LastTokenOf(key)}");
        }

        foreach (var grant in Valid)
        {
            var won = grant.Won;
            if (MostVoters(won.Key, static keys => keys.IsFree))
            {
                Report("Exclusion", won.Key, $"a majority would grant the lock while {grant} is valid");
            }

            if (MostVoters(won.Key, keys => keys.Has(won.Lease) && keys.Version < won.Version))
            {
                Report("CurrentJournal", won.Key, $"a majority has {grant} with a journal before {won.Version}");
            }
        }
    }

    /// <param name="key">The lock that it concerns, or null.</param>
    public void Report(string rule, string? key, string text) => Finding ??= new(rule, key, Now, text);

    private static Func<LockKeys, bool> IsBelow(long token) => keys => keys.Counter < token;

    private bool IsValid(Grant grant) => grant.ValidUntil > Now;

    private void CheckEnded(Grant grant)
    {
        var (key, lease) = (grant.Won.Key, grant.EndingName);
        var revivedOn = Array.Find(
            grant.EndedOn, master => master.Votes && master[key].IsFromCatchUp && master[key].Value == lease);
        if (revivedOn is not null && !grant.MayReturn && MostVoters(key, keys => keys.Value == lease))
        {
            Report("NoRevival", key, $"{grant} has ended, but is back on {revivedOn} and so on a majority");
        }
    }

    private bool MostVoters(string key, Func<LockKeys, bool> test) =>
        run.Masters.Count(master => master.Votes && test(master[key])) >= RedlockQuorum.MajorityOf(run.Masters.Length);
}

using LockActors.Redis.Redlock;

namespace LockActors.Simulation.CatchingUp;

/// <summary>One Redis master of the quorum: its data, its current run, and whether that run may vote.</summary>
internal sealed class Master(CatchUpSimulation run, int number)
{
    private SortedDictionary<string, LockKeys> _locks = new(StringComparer.Ordinal);
    private (Node? Process, TimeSpan Until) _claim;

    /// <summary>Raised when the master goes down, which breaks its connections.</summary>
    public event Action? Stopped;

    /// <summary>The run id. It changes as soon as the master goes down.</summary>
    public int RunId { get; private set; }

    public bool IsUp { get; private set; } = true;

    /// <summary>Whether this run has been admitted, or has been up for <c>MaxTtl</c>.</summary>
    public bool Votes { get; private set; } = true;

    public bool HasPlaceholders => _locks.Values.Any(static keys => keys.Value == LockReading.Placeholder);

    public LockKeys this[string key] =>
        _locks.TryGetValue(key, out var keys) ? keys : _locks[key] = new(run.Simulator, CatchUpSimulation.MaxTtl);

    public Dictionary<string, LockKeys> Snapshot() =>
        _locks.ToDictionary(static each => each.Key, static each => each.Value with { });

    public void Restart(Dictionary<string, LockKeys> data, TimeSpan downtime)
    {
        var runId = ++RunId;
        (IsUp, Votes, _claim, _locks) = (false, false, default, new(data, StringComparer.Ordinal));
        run.Trail?.Add($"{this} restarts with {data.Count} locks");
        run.Checker.OnRestart(this);
        Stopped?.Invoke();
        run.Simulator.After(downtime, () => IsUp |= RunId == runId);
        run.Simulator.After(downtime + CatchUpSimulation.MaxTtl, () =>
        {
            if (RunId == runId && !Votes)
            {
                EndWait();
            }
        });
    }

    /// <summary>Takes or renews the claim to the copy.</summary>
    /// <returns>False if another process has it, or the master needs no copy.</returns>
    public bool TryClaim(Node process)
    {
        var isTaken = _claim.Process != process && run.Simulator.Now < _claim.Until;
        if (Votes || (isTaken && !run.IgnoresClaims))
        {
            return false;
        }

        _claim = (process, run.Simulator.Now + MasterCopier.ClaimTtl);
        return true;
    }

    public void Admit()
    {
        Votes = true;
        run.Trail?.Add($"{this} is admitted");
        run.Checker.OnAdmitted(this);
    }

    public override string ToString() => $"m{number}";

    /// <summary>Lets the master vote without a copy. In the product, tokens then go on from the wall clock, for which
    /// the raised counters stand.</summary>
    private void EndWait()
    {
        Votes = true;
        run.Trail?.Add($"{this} has been up for MaxTtl");
        foreach (var key in CatchUpSimulation.Keys)
        {
            this[key].Raise($"{run.Masters.Max(master => master[key].Counter)}");
            this[key].Raise($"{run.Checker.LastTokenOf(key)}");
        }

        run.Checker.OnVotesWithoutCopy();
    }
}

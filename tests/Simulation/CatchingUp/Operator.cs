namespace LockActors.Simulation.CatchingUp;

/// <summary>Restarts masters, revokes locks, and kills or pauses processes.</summary>
internal sealed class Operator
{
    /// <summary>How soon a master must vote again in a rolling restart, even if its copier is killed.</summary>
    private static readonly TimeSpan LongestCatchUp = TimeSpan.FromSeconds(15);

    private readonly CatchUpSimulation _run;
    private readonly Simulator _simulator;
    private readonly Node _node;
    private readonly MasterLink[] _links;

    public Operator(CatchUpSimulation run)
    {
        (_run, _simulator) = (run, run.Simulator);
        _node = run.NewNode("operator");
        _links = run.Connect(_node);
        run.Tasks.Add(RollAsync());
        Repeat(most: 12, () => Revoke(share: 0.2));
        if (run.HasFaults)
        {
            Repeat(most: 3, () => run.Tasks.Add(RestartAsync(Pick(run.Masters))));
            Repeat(most: 10, () => Pick(run.Nodes).Freeze(_simulator.Between(0.1, 7)));
        }
    }

    private T Pick<T>(IReadOnlyList<T> items) => items[_simulator.Random.Next(items.Count)];

    /// <summary>Half of the runs go without each fault, so that it does not always hide the effects of another.
    /// </summary>
    private void Repeat(int most, Action fault)
    {
        for (var left = _simulator.Chance(0.5) ? _simulator.Random.Next(most) + 1 : 0; left > 0; left--)
        {
            _simulator.After(_simulator.Between(2, CatchUpSimulation.Length.TotalSeconds), fault);
        }
    }

    /// <summary>Restarts the masters one after another. Without faults it waits as <c>lockctl</c> does: until every
    /// master votes, and none has a placeholder.</summary>
    private async Task RollAsync()
    {
        await Task.Delay(_simulator.Between(2, 5), _node);
        for (var turn = 0; ; turn++)
        {
            var master = _run.Masters[turn % _run.Masters.Length];
            await RestartAsync(master);
            var deadline = _simulator.Now + LongestCatchUp;
            if (_simulator.Chance(0.3))
            {
                _simulator.After(_simulator.Between(3.5, 6), _run.ReplaceCopier);
            }

            while (!master.Votes || (master.HasPlaceholders && !_run.HasFaults))
            {
                await Task.Delay(TimeSpan.FromSeconds(0.1), _node);
                if (!master.Votes && !_run.HasFaults && _simulator.Now > deadline)
                {
                    _run.Checker.Report("QuickCatchUp", key: null, $"{master} has no vote after {LongestCatchUp}");
                }
            }

            // Clients notice an admission only at their next probe.
            await Task.Delay(_simulator.Between(_run.HasFaults ? 0 : 0.3, 1), _node);
        }
    }

    /// <summary>Restarts a master empty, with all of its data, or from a snapshot of up to 3 s ago.</summary>
    private async Task RestartAsync(Master master)
    {
        var data = _simulator.Chance(0.5) ? master.Snapshot() : [];
        if (data.Count > 0 && _simulator.Chance(0.5))
        {
            await Task.Delay(_simulator.Between(0, 3), _node);
        }

        if (_run.HasFaults && _simulator.Chance(0.5))
        {
            await BeginSlowRevokesAsync(master);
        }

        master.Restart(data, downtime: _simulator.Between(0.01, 1));
    }

    /// <summary>Lets the revokes of some locks reach one master, and the rest only later or never.</summary>
    private Task BeginSlowRevokesAsync(Master first)
    {
        foreach (var link in _links.Where(link => link.Master != first))
        {
            Action<TimeSpan> fault = _simulator.Chance(0.6) ? link.Stall : link.CutOff;
            fault(_simulator.Between(0, 6));
        }

        Revoke(share: 0.7);
        return Task.Delay(TimeSpan.FromMilliseconds(10), _node);
    }

    private void Revoke(double share) => _run.Checker.Valid.Where(_ => _simulator.Chance(share)).ToList()
        .ForEach(grant => _run.Tasks.Add(RevokeAsync(grant)));

    private async Task RevokeAsync(Grant grant)
    {
        _run.Checker.OnEnding(grant);
        var round = new VoteRound(_run, _links, grant.Won with { Kind = CommandKind.Revoke });
        if (await round.IsWonAsync())
        {
            _run.Checker.OnEnded(grant, round);
        }
    }
}

namespace LockActors.Models.CatchUp;

/// <summary>The steps that LockActors does not choose: time passes, masters restart or are replaced, and another
/// application uses the key.</summary>
internal sealed class WorldSteps(Configuration configuration, byte tokenOfY)
{
    public IEnumerable<(string, QuorumState)> From(QuorumState now)
    {
        if (configuration.Allows(Features.Clock))
        {
            var holders = now.Holders.Map(static holder => holder.Tick());
            yield return ("tick", NoteForeignValue(now with { Masters = now.Masters.Map(Tick), Holders = holders }));
        }

        if (configuration.Allows(Features.ForeignValue) && (now.HasForeignValue || now.Masters.First.Entry.IsEmpty))
        {
            var entry = now.HasForeignValue ? default : new Entry(Value.Foreign, Entry.Ttl, Version: 0);
            yield return (
                $"another application {(entry.IsEmpty ? "deletes" : "writes")} its value on 0",
                NoteForeignValue(now.With(0, now.Masters.First.Storing(entry))));
        }

        var mayRestart = !configuration.Allows(Features.NoRestart)
            && now.Restarts < (configuration.Allows(Features.SecondRestart) ? 2 : 1);
        var restarted = now with { Restarts = (byte)(now.Restarts + 1) };
        for (var at = 0; at < Masters.Count; at++)
        {
            if (now.Masters[at].Uptime == Entry.Ttl)
            {
                yield return ($"{at} has been up for MaxTtl", EndWait(now, at));
            }

            foreach (var step in mayRestart && restarted.MayHaveRestarted(at) ? Restarts(restarted, at) : [])
            {
                yield return step;
            }
        }
    }

    /// <summary>Only the steps of this class may end a foreign value.</summary>
    private static QuorumState NoteForeignValue(QuorumState now) =>
        now with { HasForeignValue = now.Masters.First.Value == Value.Foreign };

    private Master Tick(Master master)
    {
        var ages = master is { IsYoung: true, Uptime: < Entry.Ttl } && configuration.Allows(Features.MaxTtl);
        return master.Storing(master.Entry.Tick()) with { Uptime = (byte)(master.Uptime + (ages ? 1 : 0)) };
    }

    /// <summary>Lets a master vote without a copy. Its counter then stands for the wall clock, from which tokens go
    /// on.</summary>
    private QuorumState EndWait(QuorumState now, int at)
    {
        var clock = Enumerable.Range(0, Masters.Count).Max(each => now.Masters[each].Counter);
        var voter = now.Masters[at].AsVoter(keepsMarks: configuration.Allows(Features.Repair));
        var next = now.With(at, voter.RaisedTo(Math.Max(clock, now.LastToken))) with
        {
            Ending = now.Ending with { IsUndone = now.Ending.EndsLease },
        };
        return configuration.Has(CatchUpRule.NoWriteAfterMaxTtl) ? next.WithoutCopiersOf(at) : next;
    }

    private IEnumerable<(string, QuorumState)> Restarts(QuorumState now, int at)
    {
        yield return ($"{at} restarts empty", Restart(now, at, default));
        if (configuration.Allows(Features.Replacement))
        {
            yield return ($"a spare replaces {at}", Restart(now, at, default).With(at, Spare()));
        }

        if (!configuration.Allows(Features.Persistence))
        {
            yield break;
        }

        yield return ($"{at} restarts with its data", Restart(now, at, now.Masters[at]));

        // A snapshot may have any lease that was ever sent, with its first name and journal.
        if (!now.X.Sent.IsEmpty)
        {
            var undone = now with { Ending = now.Ending with { IsUndone = now.Ending.EndsLease } };
            yield return ($"{at} restarts with an old X", Restart(undone, at, Snapshot(Value.X, Tokens.OfX)));
        }

        if (!now.Y.Sent.IsEmpty)
        {
            yield return ($"{at} restarts with an old Y", Restart(now, at, Snapshot(Value.Y, tokenOfY)));
        }
    }

    /// <summary>A spare as the lineups of the other masters show it. The replaced run may have voted for a tick after
    /// the last of them was recorded.</summary>
    private Master Spare() => new()
    {
        IsYoung = configuration.Has(CatchUpRule.SpareIsYoung),
        Uptime = (byte)(configuration.Has(CatchUpRule.SpareAgesFromReplacement) ? 0 : 1),
    };

    private static Master Snapshot(Value lease, byte token) =>
        new() { Entry = new Entry(lease, Left: 1, Version: 0), Counter = token };

    private QuorumState Restart(QuorumState now, int at, Master data)
    {
        var endsRepair = now.Repairer.Target == at && configuration.Has(CatchUpRule.RepairKeepsToOneRun);
        var next = NoteForeignValue(now.With(at, data with { IsYoung = true, Uptime = 0 })) with
        {
            Repairer = endsRepair ? default : now.Repairer,
            Holders = now.Holders.Map(holder => holder with { Votes = holder.Votes.AfterRestartOf(at) }),
            Ending = now.Ending with { Votes = now.Ending.Votes.AfterRestartOf(at) },
        };
        return configuration.Has(CatchUpRule.SameRun) ? next.WithoutCopiersOf(at) : next;
    }
}

namespace LockActors.Models.CatchUp;

/// <summary>The steps of a repair: read the target, read each source, and write lease X by compare-and-set.</summary>
/// <remarks>A repair may begin at any time after the grant. The repair of a removal is a late step of
/// <see cref="EndingSteps"/>.</remarks>
internal sealed class RepairSteps(Configuration configuration)
{
    public const string Writes = "the repair writes X";
    public const string Lowers = "the repair writes X and lowers the counter";

    public IEnumerable<(string, QuorumState)> From(QuorumState now) => now.Repairer.Phase switch
    {
        RepairPhase.Idle => now.X.WasGranted && configuration.Allows(Features.Repair) ? Begin(now) : [],
        RepairPhase.Writes => [Write(now)],
        _ => [Read(now)],
    };

    private static (string, QuorumState) GiveUp(QuorumState now) =>
        ("the repair gives up", now with { Repairer = default });

    private IEnumerable<(string, QuorumState)> Begin(QuorumState now)
    {
        // The masters are alike unless one restarts.
        var targets = configuration.Allows(Features.NoRestart) ? 1 : Masters.Count;
        for (byte at = 0; at < targets; at++)
        {
            var target = now.Masters[at];
            if (!target.IsYoung && MayReplace(target.Entry))
            {
                var repairer = new Repairer(RepairPhase.ReadsFirst, at, target.Value, target.Counter, default, 0);
                yield return ($"a repair reads its target {at}", now with { Repairer = repairer });
            }
        }
    }

    private bool MayReplace(Entry entry) =>
        entry.IsEmpty || entry.HasIdentityOf(Value.X) || !configuration.Has(CatchUpRule.RepairSparesOtherValues);

    private (string, QuorumState) Read(QuorumState now)
    {
        var repairer = now.Repairer;
        var isFirst = repairer.Phase == RepairPhase.ReadsFirst;
        var at = Masters.Other(repairer.Target, isFirst ? 0 : 1);
        var source = now.Masters[at];
        var agrees = isFirst ? source.Entry.HasIdentityOf(Value.X) : source.Value == repairer.Lease.Value;
        if (!agrees || (source.IsYoung && configuration.Has(CatchUpRule.RepairReadsVoters)))
        {
            return GiveUp(now);
        }

        var readsAnother = isFirst && configuration.Has(CatchUpRule.RepairNeedsMajority);
        var left = isFirst ? source.Entry.Left : Math.Min(source.Entry.Left, repairer.Lease.Left);
        var read = repairer with
        {
            Phase = readsAnother ? RepairPhase.ReadsSecond : RepairPhase.Writes,
            Lease = source.Entry.RaisedTo(repairer.Lease) with { Left = left },
            Counter = configuration.Has(CatchUpRule.RepairTakesHighestCounter)
                ? Math.Max(repairer.Counter, source.Counter)
                : source.Counter,
        };
        return ($"the repair reads {at}", now with { Repairer = read });
    }

    private (string, QuorumState) Write(QuorumState now)
    {
        var (repairer, target) = (now.Repairer, now.Masters[now.Repairer.Target]);
        if (Refuses(target, repairer))
        {
            return GiveUp(now);
        }

        var hasLease = target.Entry.HasIdentityOf(Value.X);
        var keepsEntry = hasLease && configuration.Has(CatchUpRule.RepairShortensNothing);
        var keepsCounter = hasLease && configuration.Has(CatchUpRule.RepairLowersOnlyFreeKey);
        var written = target.Storing(keepsEntry ? repairer.Lease.RaisedTo(target.Entry) : repairer.Lease) with
        {
            Counter = keepsCounter ? Math.Max(target.Counter, repairer.Counter) : repairer.Counter,
        };
        var next = now.With(repairer.Target, written) with { Repairer = default };
        return (written.Counter < target.Counter ? Lowers : Writes, next);
    }

    private bool Refuses(Master target, Repairer repairer)
    {
        var hasChanged = target.Value != repairer.SeenValue || target.Counter != repairer.SeenCounter;
        var hasNewerName = target.Value == Value.RenamedX && repairer.Lease.Value == Value.X;
        var hasHadLease = target is { Entry.IsEmpty: true, Counter: >= Tokens.OfX and <= Tokens.AfterRevoke };
        return !MayReplace(target.Entry)
            || (hasChanged && configuration.Has(CatchUpRule.RepairComparesAndSets))
            || (hasNewerName && configuration.Has(CatchUpRule.RepairKeepsNewerName))
            || (hasHadLease && configuration.Has(CatchUpRule.RepairChecksFence))
            || (target.HasTombstone(Value.X) && configuration.Has(CatchUpRule.RepairChecksTombstone));
    }
}

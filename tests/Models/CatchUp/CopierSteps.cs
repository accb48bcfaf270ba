namespace LockActors.Models.CatchUp;

/// <summary>The steps of the copiers: wait, raise the counter, read each source, write, and admit the target.</summary>
/// <remarks>A copier that was killed is one that takes no further step. There is no claim key, because safety must not
/// depend on it.</remarks>
internal sealed class CopierSteps(Configuration configuration)
{
    private readonly CopyDecision _decision = new(configuration);

    public IEnumerable<(string, QuorumState)> From(QuorumState now) =>
        configuration.Allows(Features.SecondCopier) ? Of(now, 0).Concat(Of(now, 1)) : Of(now, 0);

    private IEnumerable<(string, QuorumState)> Of(QuorumState now, int c) => now.Copiers[c].Phase switch
    {
        CopierPhase.Idle => Begin(now, c),
        CopierPhase.ReadsFirst or CopierPhase.ReadsSecond => Read(now, c),
        CopierPhase.Writes => Write(now, c),
        _ => [($"copier {c} admits {now.Copiers[c].Target}", Admit(now, c))],
    };

    private bool MayRead(Master source) => !source.IsYoung || !configuration.Has(CatchUpRule.SourcesAreVoters);

    /// <summary>Ends the wait, and raises the counter in the same step. The counters of grants only rise, so the
    /// earliest read is the worst case.</summary>
    private IEnumerable<(string, QuorumState)> Begin(QuorumState now, int c)
    {
        for (byte target = 0; target < Masters.Count; target++)
        {
            if (now.Masters[target].IsYoung
                && MayRead(now.Masters[Masters.Other(target, 0)])
                && MayRead(now.Masters[Masters.Other(target, 1)]))
            {
                var next = Wait(now, target).With(c, new Copier { Target = target }.NextRound(Identities.All));
                yield return (
                    $"copier {c} begins on {target}",
                    configuration.Has(CatchUpRule.CountersFirst) ? RaiseCounter(next, target) : next);
            }
        }
    }

    private QuorumState Wait(QuorumState now, int target) => now with
    {
        Holders = configuration.Has(CatchUpRule.WaitForGrants)
            ? now.Holders.Map(holder => holder with { Votes = holder.Votes.WithoutEarlierRunOf(target) })
            : now.Holders,
        Ending = configuration.Has(CatchUpRule.WaitForRemovals)
            ? now.Ending with { Votes = now.Ending.Votes.WithoutEarlierRunOf(target) }
            : now.Ending,
        Repairer = configuration.Has(CatchUpRule.WaitForRepairs) ? default : now.Repairer,
    };

    private QuorumState RaiseCounter(QuorumState now, int target)
    {
        var highest = Math.Max(
            now.Masters[Masters.Other(target, 0)].Counter, now.Masters[Masters.Other(target, 1)].Counter);
        return configuration.Has(CatchUpRule.CountersAreCopied)
            ? now.With(target, now.Masters[target].RaisedTo(highest))
            : now;
    }

    private IEnumerable<(string, QuorumState)> Read(QuorumState now, int c)
    {
        var copier = now.Copiers[c];
        var index = copier.Phase == CopierPhase.ReadsFirst ? 0 : 1;
        var at = Masters.Other(copier.Target, index);
        if (!MayRead(now.Masters[at]))
        {
            return [($"copier {c} gives up", now.With(c, default(Copier)))];
        }

        var readsAnother = index == 0 && configuration.Has(CatchUpRule.MajorityOfSources);
        var keepsTarget = index == 0 && !configuration.Has(CatchUpRule.CompareAndSet);
        var read = copier with
        {
            Phase = readsAnother ? CopierPhase.ReadsSecond : CopierPhase.Writes,
            Sources = copier.Sources.With(index, now.Masters[at].Entry),
            Counter = Math.Max(copier.Counter, now.Masters[at].Counter),
            StaleTarget = keepsTarget ? now.Masters[copier.Target] : copier.StaleTarget,
        };
        return [($"copier {c} reads {at}", now.With(c, read))];
    }

    /// <summary>Ends a round. Any round may be the last, so the search covers every limit on their number.</summary>
    private IEnumerable<(string, QuorumState)> Write(QuorumState now, int c)
    {
        var copier = now.Copiers[c];
        var suspects = copier.Suspects & copier.OnSources;
        var (action, written) = _decision.Decide(copier with { Suspects = suspects }, now.Masters[copier.Target]);
        var next = now.With(copier.Target, written);
        yield return ($"copier {c} {action}", next.With(c, action == CopyDecision.Fails ? default : copier.Finished()));
        if (action == CopyDecision.Deletes && configuration.Allows(Features.ForeignValue))
        {
            yield return ($"copier {c} cannot show that it owns the value", now.With(c, copier.Finished()));
        }

        if (action == CopyDecision.Copies)
        {
            yield return ($"copier {c} {action} and checks again", next.With(c, copier.NextRound(suspects)));
        }

        if (suspects != Identities.None)
        {
            yield return ($"copier {c} retries", now.With(c, copier.NextRound(suspects)));
        }
    }

    private QuorumState Admit(QuorumState now, int c)
    {
        var target = now.Copiers[c].Target;
        var next = configuration.Has(CatchUpRule.CountersFirst) ? now : RaiseCounter(now, target);
        var voter = next.Masters[target].AsVoter(keepsMarks: configuration.Allows(Features.Repair));
        next = next.With(target, voter).With(c, default(Copier));
        return configuration.Has(CatchUpRule.NoWriteAfterAdmission) ? next.WithoutCopiersOf(target) : next;
    }
}

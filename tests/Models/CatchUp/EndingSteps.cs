namespace LockActors.Models.CatchUp;

/// <summary>The steps that end lease X. Young masters execute a removal, and their votes count.</summary>
internal sealed class EndingSteps(Configuration configuration)
{
    public IEnumerable<(string, QuorumState)> From(QuorumState now) => now.Ending switch
    {
        { Kind: EndingKind.None } => now.X.WasGranted ? Beginnings(now) : [],
        { Kind: EndingKind.HandOff } when !(now.Ending.IsComplete && configuration.Allows(Features.Repair)) => [],
        _ => Enumerable.Range(0, Masters.Count).Select(at => Remove(now, at)),
    };

    private IEnumerable<(string, QuorumState)> Beginnings(QuorumState now)
    {
        var stopped = now.With(0, now.X.Stopped());
        if (configuration.Allows(Features.Release))
        {
            yield return ("a release begins", Begin(stopped, EndingKind.Release));
        }

        if (configuration.Allows(Features.HandOff) && !now.Y.WasGranted)
        {
            yield return ("a hand-off begins", Begin(stopped, EndingKind.HandOff));
        }

        // The holder does not know of a revoke, and goes on renewing.
        if (configuration.Allows(Features.Revoke))
        {
            yield return ("a revoke begins", Begin(now, EndingKind.Revoke));
        }

        if (now.X.Won.Value == Value.RenamedX)
        {
            yield return ("a release of the former name begins", Begin(now, EndingKind.ReleaseOfFormerName));
        }
    }

    private QuorumState Begin(QuorumState now, EndingKind kind) =>
        now with { Ending = new Ending { Kind = kind, IsUndone = configuration.Allows(Features.Revival) } };

    private bool LeavesTombstone(Master voter, EndingKind kind) => configuration.Allows(Features.Repair)
        && (kind == EndingKind.Revoke
            ? configuration.Has(CatchUpRule.RevokeLeavesTombstone)
            : voter.Value != Value.X && configuration.Has(CatchUpRule.ReleaseLeavesTombstone));

    private (string, QuorumState) Remove(QuorumState now, int at)
    {
        var (master, ending) = (now.Masters[at].Marking(Value.X), now.Ending);
        master = LeavesTombstone(master, ending.Kind) ? master.WithMark(Value.X) : master;
        master = master.Value == Value.X ? master.Storing(default) : master;
        master = ending.Kind == EndingKind.Revoke ? master.RaisedTo(Tokens.AfterRevoke) : master;
        var next = now.With(at, master);
        if (ending.IsComplete || !ending.EndsLease)
        {
            return ($"{at} removes X", next);
        }

        var votes = ending.Votes.With(at);
        var complete = ending with { Votes = default, IsComplete = true };
        return votes.IsWon
            ? ($"{at} removes X and X has ended", next with { Ending = complete })
            : ($"{at} removes X", next with { Ending = ending with { Votes = votes } });
    }
}

namespace LockActors.Models.CatchUp;

/// <summary>The grants, renewals and write-behinds of the two clients. Only X is renewed.</summary>
/// <remarks>A command reaches one master in each step, in any order, and may never reach the rest. A client retries
/// without limit, so a renewal is never given up as lost while the lease is valid.</remarks>
internal sealed class HolderSteps(Configuration configuration)
{
    public byte TokenOfY => configuration.Allows(Features.LowerRival) ? Tokens.OfLowerY : Tokens.OfHigherY;

    public IEnumerable<(string, QuorumState)> From(QuorumState now)
    {
        var yAsks = configuration.Allows(Features.LowerRival | Features.HigherRival)
            || now.Ending.Kind == EndingKind.HandOff;
        var steps = Of(now, 0, Value.X, Tokens.OfX).Concat(ChangesOfSharedLease(now));
        return yAsks ? steps.Concat(Of(now, 1, Value.Y, TokenOfY)).Concat(Withdrawals(now)) : steps;
    }

    private IEnumerable<(string, QuorumState)> Withdrawals(QuorumState now)
    {
        for (var at = 0; at < Masters.Count && configuration.Allows(Features.Withdrawal); at++)
        {
            if (now.Masters[at] is { Value: Value.Y } master)
            {
                var next = now.With(at, master.Marking(Value.Y).Storing(default));
                yield return ($"{at} removes Y", next.With(1, now.Y.Stopped()));
            }
        }
    }

    /// <summary>Whether the extensions of X are for a new holder, which has no validity yet.</summary>
    private bool IsJoining(Holder x) =>
        x is { Valid: 0, Sent.Value: Value.RenamedX } && configuration.Allows(Features.Join);

    private byte LastTokenOf(Entry x) =>
        x.Version > 0 && configuration.Allows(Features.MoreTokens) ? Tokens.AddedToX : Tokens.OfX;

    private IEnumerable<(string, QuorumState)> ChangesOfSharedLease(QuorumState now)
    {
        var x = now.X.WithoutRound();
        if (x.WasGranted && x.Sent.Value == Value.X
            && configuration.Allows(x.Valid > 0 ? Features.Rename : Features.Join))
        {
            yield return ("X gets a new name", now.With(0, x with { Sent = x.Sent with { Value = Value.RenamedX } }));
        }

        if (x.Valid > 0 && x.Sent.Version == 0 && configuration.Allows(Features.Journal))
        {
            yield return ("X gets a new journal", now.With(0, x with { Sent = x.Sent with { Version = 1 } }));
        }
    }

    private IEnumerable<(string, QuorumState)> Of(QuorumState now, int client, Value lease, byte token)
    {
        var holder = now.Holders[client];
        var original = new Entry(lease, Entry.Ttl, Version: 0);
        var newRound = holder.WithoutRound() with
        {
            Sent = holder.WasGranted ? holder.Sent : original,
            RoundValid = Entry.Ttl,
        };
        var mayBegin = !holder.WasGranted || (lease == Value.X && holder.Valid > 0) || IsJoining(holder);
        for (var at = 0; at < Masters.Count; at++)
        {
            if (mayBegin && Send(now.With(client, newRound), client, at, token) is { } first)
            {
                yield return first;
            }

            if (holder.RoundValid > 0 && Send(now, client, at, token) is { } further)
            {
                yield return further;
            }

            // A write-behind may be delayed for any time, so that of the grant can follow a renewal or a release.
            var isWritten = holder.WasGranted && now.MayHaveRestarted(at);
            if (isWritten && WriteBehind(now.Masters[at], original, token) is { } late)
            {
                yield return ($"{lease} is written behind to {at}", now.With(at, late));
            }

            if (isWritten && holder.Won != original && WriteBehind(now.Masters[at], holder.Won, token) is { } last)
            {
                yield return ($"the changed {lease} is written behind to {at}", now.With(at, last));
            }
        }
    }

    /// <summary>Delivers the command of a client's round to one master; null if the master refuses it.</summary>
    private (string, QuorumState)? Send(QuorumState now, int client, int at, byte token) =>
        now.Holders[client].WasGranted ? Renew(now, at) : Grant(now, client, at, token);

    private (string, QuorumState)? Grant(QuorumState now, int client, int at, byte token)
    {
        var (master, sent) = (now.Masters[at], now.Holders[client].Sent);
        var isHandOff = now.Ending.Kind == EndingKind.HandOff;
        var isFree = master.Entry.IsEmpty || (isHandOff && master.Value == Value.X);
        var accepts = master.Value == sent.Value ? master.Counter == token : isFree && master.Counter < token;
        if (!accepts || (master.IsYoung && configuration.Has(CatchUpRule.YoungMasterGrantsNothing)))
        {
            return null;
        }

        var next = Count(now.With(at, master.Storing(sent).RaisedTo(token)), client, at);
        if (!next.Holders[client].WasGranted)
        {
            return ($"{at} votes for {sent.Value}", next);
        }

        var ending = isHandOff ? now.Ending with { IsComplete = true } : now.Ending;
        next = next with { Ending = ending, LastToken = token, TokenFell = token <= now.LastToken };
        return ($"{at} votes and {sent.Value} is granted", next);
    }

    private (string, QuorumState)? Renew(QuorumState now, int at)
    {
        var (master, sent, token) = (now.Masters[at], now.X.Sent, LastTokenOf(now.X.Sent));
        if (master is { Entry.IsEmpty: true, IsYoung: false, Counter: <= Tokens.AddedToX })
        {
            return ($"a renewal writes X again on {at}", now.With(at, master.Storing(sent).RaisedTo(token)));
        }

        if (!master.Entry.HasIdentityOf(Value.X))
        {
            return null;
        }

        var extended = master.Storing(sent).RaisedTo(token);
        var needsVoter = IsJoining(now.X) && configuration.Has(CatchUpRule.YoungMasterAdmitsNoHolder);
        if (master.IsYoung && (needsVoter || !master.HasKeptValue))
        {
            return ($"{at} extends X without a vote", now.With(at, extended));
        }

        var next = Count(now.With(at, extended with { IsPinned = master.IsYoung }), 0, at);
        return next.X.RoundValid == 0
            ? ($"{at} votes and X is renewed", next with { LastToken = Math.Max(now.LastToken, token) })
            : ($"{at} votes to renew X", next);
    }

    private static QuorumState Count(QuorumState now, int client, int at)
    {
        var holder = now.Holders[client];
        var votes = holder.Votes.With(at);
        return now.With(
            client,
            votes.IsWon
                ? holder.WithoutRound() with { Valid = holder.RoundValid, Won = holder.Sent }
                : holder with { Votes = votes });
    }

    /// <summary>Writes a lease that has won to a young master; null if the master refuses it.</summary>
    private Master? WriteBehind(Master master, Entry won, byte token)
    {
        if ((!master.IsYoung && configuration.Has(CatchUpRule.WriteBehindOnlyWhileYoung))
            || (master.Value == Value.Foreign && configuration.Has(CatchUpRule.WriteBehindSparesForeignValue))
            || (master.HasTombstone(won.Value) && configuration.Has(CatchUpRule.WriteBehindChecksTombstone)))
        {
            return null;
        }

        var hasIt = master.Value == won.Value;
        var accepts = hasIt || (master.Entry.IsEmpty
            ? master.Counter <= token
            : master.Counter < token || !configuration.Has(CatchUpRule.WriteBehindComparesCounter));
        var written = master.Storing(hasIt ? master.Entry.RaisedTo(won) : won).RaisedTo(token);
        return !accepts ? null
            : configuration.Has(CatchUpRule.OnlyKeptLeaseRenews) ? written.Marking(won.Value)
            : written;
    }
}

namespace LockActors.Redis.Redlock;

/// <summary>Decides, from repeated reads, what a restarted master (the target) must store for one lock. It does no I/O.
/// </summary>
/// <remarks>A lease that still relies on the target's lost vote stays on at least one source until it ends. So only
/// values that every read has found are <em>suspects</em>, and a busy lock soon has none. A suspect that a majority of
/// the masters has is copied. Any other may be valid, but may also have been released on the target and on the sources
/// that lack it. A copy would revive it, so the lock gets a placeholder instead. A key that cannot be shown to be the
/// quorum's own is never removed or replaced.</remarks>
/// <param name="name">The name of the lock's key.</param>
/// <param name="majority">A majority of all masters, including the target.</param>
/// <param name="kept">The lease or placeholder that the target had before all rounds in flight began, or null.
/// </param>
internal sealed class LockCopyPlanner(string name, int majority, LockReading? kept)
{
    /// <summary>Null before the first read.</summary>
    private HashSet<string>? _suspects;

    private TimeSpan _longest;
    private string? _copied;

    /// <summary>The target's last reading if this quorum wrote it; otherwise <see cref="LockReading.Free"/>.</summary>
    private LockReading _own = LockReading.Free;

    public string Name => name;

    /// <summary>Whether the lock needs no further read.</summary>
    public bool IsSettled { get; private set; }

    /// <summary>Whether the target has the lock's lease.</summary>
    public bool HasCopy { get; private set; }

    /// <summary>The write of a placeholder that the lock needs if it is not read again; null if it needs none.
    /// </summary>
    public CatchUpWrite? Block => HasCopy || _suspects is not { Count: > 0 }
        ? null
        : new(name, _own, LockReading.Free with { Value = LockReading.Placeholder, Left = _longest });

    /// <summary>Takes in one read of the lock.</summary>
    /// <param name="target">What the target had.</param>
    /// <param name="sources">What a majority of the masters had afterwards. All of them may vote.</param>
    /// <returns>The write to make, whose result goes to <see cref="OnWritten"/>; null if there is none.</returns>
    public CatchUpWrite? Plan(LockReading target, IReadOnlyList<LockReading> sources)
    {
        Invariant.Require(sources.Count >= majority);
        var held = sources.Where(source => MustBeHonoured(source, target, sources)).ToList();
        var identities = held.Select(static source => source.Identity).ToHashSet();
        (_suspects ??= identities).IntersectWith(identities);
        held.RemoveAll(source => !_suspects.Contains(source.Identity));
        _longest = held.Select(static source => source.Left).DefaultIfEmpty().Max();
        HasCopy = false;

        var isCopy = target.IsMarked || target.Value == _copied;
        var isOwn = isCopy || target.Value == LockReading.Placeholder || IsLeaseOfQuorum(target, sources);
        _own = isOwn ? target : LockReading.Free;

        // Any other value may be the vote of a round in flight, by a client that does not know of the restart.
        var mayReplace = isCopy || (isOwn && target.Value == kept?.Value);
        if (held.Count == 0)
        {
            IsSettled = target.IsFree || !mayReplace || identities.Contains(target.Identity);
            return IsSettled ? null : new(name, target, LockReading.Free);
        }

        // A value that the target has of its own is not revived by leaving it there.
        var lease = held.GroupBy(static source => source.Value).FirstOrDefault(votes =>
            votes.Count() >= majority || (votes.Key == target.Value && !isCopy && votes.Count() == held.Count));
        if (lease is not null && lease.Key == _copied && lease.Key == target.Value)
        {
            // The copy has lasted, and any later renewal has a majority without the target.
            (HasCopy, IsSettled) = (true, true);
            return null;
        }

        return lease is not null && (target.IsFree || mayReplace || target.Value == lease.Key)
            ? new(name, target, Merge([.. lease], held))
            : null;
    }

    /// <summary>Takes in the result of the planned write.</summary>
    public void OnWritten(CatchUpWrite write, bool isDone)
    {
        HasCopy = isDone && !write.Wanted.IsFree;
        _copied = HasCopy && write.Seen.Value != write.Wanted.Value ? write.Wanted.Value : _copied;

        // A new copy is read again, because its release may have reached the target before it did.
        IsSettled = HasCopy && write.Seen.Value == write.Wanted.Value;
        if (isDone && write.Wanted.IsFree)
        {
            // The removed value has made the target refuse any later lease, so the lock is copied from the start.
            _suspects = null;
        }
    }

    /// <summary>Whether a source's value must keep other clients out. Another program's key that outlasts <c>MaxTtl</c>
    /// is usually data. It blocks nothing, and is copied only if it looks like a held Redlock lock.</summary>
    private bool MustBeHonoured(LockReading source, LockReading target, IReadOnlyList<LockReading> sources)
    {
        if (!source.IsOverlong || source.IsLease)
        {
            return source is { IsFree: false, IsData: false };
        }

        return source.Value != LockReading.Placeholder && (target.IsFree || target.Value == _copied)
            && sources.Count(other => other.Value == source.Value) >= majority;
    }

    /// <summary>Whether the target has a lease of a lock that the quorum has granted. An application that locks on the
    /// target alone leaves neither a lease, this lease's record nor a later token on a source. The record of an earlier
    /// lease proves nothing, because a copy may have brought it there.</summary>
    private bool IsLeaseOfQuorum(LockReading target, IReadOnlyList<LockReading> sources)
    {
        // Raising the counters may have replaced the record of a kept lease.
        var lease = target.Identity == kept?.Identity ? kept : target;
        return lease.IsLease && sources.Any(source => source.IsLease || FenceRecord.Describes(source.Fence, lease.Value)
            || FenceRecord.TokenOf(source.Fence) > FenceRecord.TokenOf(lease.Fence));
    }

    /// <summary>Each source may have missed writes, so the copy gets the latest of everything.</summary>
    private static LockReading Merge(LockReading[] votes, List<LockReading> suspects) =>
        votes.MaxBy(static vote => FenceRecord.TokenOf(vote.Fence))! with
        {
            Left = suspects.Where(suspect => suspect.Identity == votes[0].Identity).Max(static vote => vote.Left),
            Journal = JournalReading.Merge(votes.Select(static vote => vote.Journal)),
        };
}

using System.ComponentModel;

namespace LockActors.Engine;

/// <summary>The load protocol of the first release, for programs that drive a machine themselves: the caller decides
/// when to read the lease store. Actors do not use it.</summary>
public sealed partial class LockMachine
{
    /// <summary>Whether the caller must read the lease store and call <see cref="Restore"/> before anything else can
    /// happen: a request waits for it, or an earlier lease may have to be removed.</summary>
    [EditorBrowsable(EditorBrowsableState.Never)]
    public bool NeedsRestore => NeedsFirstLoad;

    /// <summary>Reports that the caller is reading the lease store. No lease is written before <see cref="Restore"/>.
    /// </summary>
    [EditorBrowsable(EditorBrowsableState.Never)]
    public void ExpectRestore() => _loader.RequireLoadBeforeWrite();

    /// <summary>Restores the key's state from what the caller read in the lease store. Call it once, before any command
    /// other than <see cref="Acquire"/>.</summary>
    /// <param name="lease">The stored lease, or null if the key is free.</param>
    /// <param name="fence">The store's fencing counter for the key.</param>
    /// <param name="askedAt">A time before the store was read, from which the lease's remaining time counts.</param>
    /// <param name="now">The time.</param>
    [EditorBrowsable(EditorBrowsableState.Never)]
    public Decision Restore(RestoredLease? lease, FencingToken fence, TimeSpan askedAt, Moment now)
    {
        Begin(now);
        _claimBits = now.UnixMicroseconds;
        Inherit(lease, fence, askedAt);
        return FinishRestore();
    }

    /// <summary>Reports that the lease store could not be read, and that the caller will retry. Try-acquires are
    /// answered with <see cref="AnswerKind.Unavailable"/>.</summary>
    /// <param name="now">The time, after waiting for the store ended.</param>
    [EditorBrowsable(EditorBrowsableState.Never)]
    public Decision RestoreFailed(Moment now)
    {
        Invariant.Require(AwaitsRestore);
        Begin(now);
        FailLoading();
        return Finish();
    }
}

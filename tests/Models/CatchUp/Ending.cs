namespace LockActors.Models.CatchUp;

/// <summary>The release, revoke or hand-off of lease X. A history has at most one.</summary>
/// <param name="Votes">The masters that have executed a release or a revoke.</param>
/// <param name="IsUndone">Whether a master may have forgotten it in a way that no copy repairs: a snapshot has brought
/// X back, or the master votes again without a copy.</param>
internal readonly record struct Ending(EndingKind Kind, Votes Votes, bool IsComplete, bool IsUndone)
{
    /// <summary>Whether the holder of X can no longer rely on the lock.</summary>
    public bool EndsLease => Kind is not (EndingKind.None or EndingKind.ReleaseOfFormerName);
}

internal enum EndingKind : byte { None, Release, Revoke, HandOff, ReleaseOfFormerName }

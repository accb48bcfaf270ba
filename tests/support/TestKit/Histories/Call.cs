namespace LockActors.TestKit.Histories;

/// <summary>One call as its client saw it. All times of a history are of one clock. An upgrade ends the hold of the
/// reader, and is an exclusive call of its own.</summary>
public sealed record Call(string Client, string Key, Verb Verb, TimeSpan Asked)
{
    public int Permits { get; init; } = 1;

    public int Limit { get; init; }

    /// <summary>Whether it may hold permits beside calls with another limit.</summary>
    public bool AllowsMixedLimits { get; init; }

    /// <summary>The longest time to live that it may get; null where the log does not tell.</summary>
    public TimeSpan? Ttl { get; set; }

    /// <summary>How long the acquire was willing to wait; zero for a try.</summary>
    public TimeSpan Wait { get; init; }

    /// <summary>The client process or service instance that goes on counting a revoked hold until it is released; null
    /// if there is none.</summary>
    public string? Instance { get; init; }

    /// <summary>From when on it was promised its place in the queue; null if never.</summary>
    public TimeSpan? Queued { get; set; }

    /// <summary>Whether it may pass the queue: an upgrade, or a hand-off within a client.</summary>
    public bool MayPass { get; init; }

    /// <summary>When the client read the answer; null if it never did.</summary>
    public TimeSpan? Answered { get; set; }

    public Answer Answer { get; set; }

    /// <summary>Null for a foreign client. Of a <see cref="Verb.Get"/>: the token of the holder that it showed, if
    /// any.</summary>
    public long? Token { get; set; }

    /// <summary>How many tokens it was given, from <see cref="Token"/> on.</summary>
    public int Tokens { get; set; } = 1;

    /// <summary>Of a grant: until when the holder relied on it, by its validity or until it began to release. Of a
    /// revoke: until when a client may still be given a turn under a lease that it ended.</summary>
    public TimeSpan Until { get; set; }

    /// <summary>When the acquire certainly stopped occupying the lock: its release completed, its lease expired, or the
    /// time to undo it after a cancellation was over. Null: <see cref="Until"/> of a grant, else its answer.</summary>
    public TimeSpan? Freed { get; set; }

    /// <summary>Until when its client may have cached the lease after the release (<c>KeepIdle</c>); null if it did
    /// not ask to.</summary>
    public TimeSpan? CachedUntil { get; set; }

    /// <summary>The longest validity that the holder was told.</summary>
    public TimeSpan ValidFor { get; set; }

    /// <summary>Why it was not granted, or not held until its release; null if it was.</summary>
    public string? Failure { get; set; }

    /// <summary>The lease of a <see cref="Verb.Resume"/>. All handles of a saved lock are one holder, so a resume
    /// prolongs the <see cref="Until"/> of its grant.</summary>
    public PresentedLease? Presented { get; set; }

    public bool IsGrant => Answer == Answer.Yes && Acquires;

    internal bool Acquires => Verb is not (Verb.Get or Verb.Revoke or Verb.Resume);

    internal TimeSpan From => Answered ?? Asked;

    /// <summary>A grant may be over when its client reads it.</summary>
    internal bool WasValid => Until > From;

    internal bool Reads => Verb is Verb.Shared or Verb.Upgradeable;

    /// <summary>The holder relies on its lock no longer than until this moment.</summary>
    public void End(TimeSpan at) => Until = at < Until ? at : Until;

    public override string ToString() => Token is null
        ? $"{Verb} of {Client} (asked {Asked.TotalSeconds:0.000} s)"
        : $"{Verb} of {Client} (token {Token}, asked {Asked.TotalSeconds:0.000}, "
            + $"{From.TotalSeconds:0.000} to {Until.TotalSeconds:0.000} s)";

    internal bool Shares(Call other) => Reads ? other.Reads : Verb == Verb.Semaphore && other.Verb == Verb;
}

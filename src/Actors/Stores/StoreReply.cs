using LockActors.Engine;

namespace LockActors.Actors;

/// <summary>A lease store's reply to a change.</summary>
/// <param name="Outcome">Whether the change was made.</param>
/// <param name="Refusal">What the store found, if it refused.</param>
/// <param name="Cause">A description of the failure if the outcome is unknown, or null.</param>
public readonly record struct StoreReply(StoreOutcome Outcome, StoreRefusal Refusal = default, string? Cause = null)
{
    /// <summary>Creates a reply without a description of a failure.</summary>
    /// <param name="outcome">Whether the change was made.</param>
    /// <param name="refusal">What the store found, if it refused.</param>
    public StoreReply(StoreOutcome outcome, StoreRefusal refusal)
        : this(outcome, refusal, null)
    {
    }

    /// <summary>The fencing token of the readers that a shared lease has joined. Default: none, the lease keeps its own
    /// token.</summary>
    public FencingToken Joined { get; init; }

    /// <summary>The last fencing token that the store allocated to a semaphore lease. Default: none, it has the tokens
    /// that it requested.</summary>
    public FencingToken Fence { get; init; }

    /// <summary>Whether other lock services are known to be waiting for the lock. Default: false.</summary>
    public bool OthersWait { get; init; }

    /// <summary>How many permits of a semaphore this service now has. Default: 0, as many as it requested.</summary>
    public int Permits { get; init; }

    /// <summary>Whether an extension serves only the lease's current holders, because the store cannot show that the
    /// lease has not ended in between.</summary>
    internal bool AdmitsNoHolder { get; init; }

    /// <summary>Whether an extension found the lease missing, and has restored it.</summary>
    internal bool HasRestored { get; init; }

    /// <summary>A reply that the change was made.</summary>
    public static StoreReply Done => new(StoreOutcome.Done);

    /// <summary>A reply that the outcome is unknown.</summary>
    public static StoreReply Failed => default;

    /// <summary>Creates a reply that the outcome is unknown.</summary>
    /// <param name="cause">A description of the failure.</param>
    public static StoreReply Unanswered(string? cause) => new(StoreOutcome.Failed, Cause: cause);

    /// <summary>Creates a reply that the change was definitely not made.</summary>
    /// <param name="kind">What the store found.</param>
    /// <param name="heldFor">The remaining time of the other holder's key.</param>
    /// <param name="fence">The store's fencing counter for the key.</param>
    public static StoreReply Refused(StoreRefusalKind kind, TimeSpan heldFor = default, FencingToken fence = default) =>
        new(StoreOutcome.Refused, new StoreRefusal(kind, heldFor, fence));

    /// <summary>This reply to an extension, as a store gives it during its grace period. The lease then admits no
    /// holder, because the store may have lost its revoke, which another process has yet to repeat.</summary>
    internal StoreReply InGracePeriod(in StoreEffect extension) =>
        Outcome == StoreOutcome.Done && extension.IsJoinable
            ? this with { AdmitsNoHolder = true, Cause = "the lease store has lost data, and is in its grace period" }
            : this;
}

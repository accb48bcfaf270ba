namespace LockActors.Engine;

/// <summary>The one store call that may be in flight, its purpose, and when to retry.</summary>
internal struct PendingStoreCall()
{
    /// <summary>The backoff for consecutive failures.</summary>
    public Backoff Retry = new();

    /// <summary>How many changes the store has refused since it last made one.</summary>
    public int Refusals;

    /// <summary>Whether another lease, or another epoch of the same one, caused the last refusal.</summary>
    public bool HasMetOtherLease;

    /// <summary>Whether a data loss was reported since the last call began, which may have undone its change.</summary>
    public bool MayBeUndone;

    private StoreEffect _effect;

    public StoreCallPurpose Purpose { get; private set; }

    /// <summary>When the last call began.</summary>
    public TimeSpan Since { get; private set; }

    /// <summary>Whether the last call was a load. Loads and changes alternate if both are waiting.</summary>
    public readonly bool HasJustLoaded => _effect.Verb == StoreVerb.Load;

    public readonly bool IsBusy => Purpose != StoreCallPurpose.None;

    public readonly bool IsFailing => Retry.Tries > 0;

    /// <summary>Whether an extension or a verification is in flight. No holder expires meanwhile, which is safe because
    /// store calls end in bounded time.</summary>
    public readonly bool IsExtending => Purpose is StoreCallPurpose.Renew or StoreCallPurpose.Verify;

    /// <summary>The waiters that the call in flight may serve, or null.</summary>
    public readonly GrantBatch? Batch => IsBusy ? _effect.Batch : null;

    /// <summary>The TTL that the call in flight writes; zero without one.</summary>
    public readonly TimeSpan Ttl => IsBusy ? _effect.Ttl : TimeSpan.Zero;

    public readonly bool CanStart(TimeSpan now) => !IsBusy && Retry.At <= now;

    /// <summary>Whether the store has failed, and the retry is not due yet or is in flight.</summary>
    public readonly bool IsBackingOff(TimeSpan now) => IsFailing && (IsBusy || Retry.At > now);

    /// <summary>Returns the given time, or that of the next retry if the store is failing and the retry is later.
    /// </summary>
    public readonly TimeSpan NotBefore(TimeSpan due) => Later(due, Retry.At);

    public void Start(StoreCallPurpose purpose, in StoreEffect effect, TimeSpan now)
    {
        Invariant.Require(!IsBusy);
        _effect = effect;
        Purpose = purpose;
        Since = now;
        MayBeUndone = false;
    }

    public StoreCallPurpose End(out StoreEffect effect)
    {
        Invariant.Require(IsBusy);
        effect = _effect;
        var purpose = Purpose;
        Purpose = StoreCallPurpose.None;
        return purpose;
    }

    /// <summary>Whether a refusal is a possible reply to the call in flight.</summary>
    public readonly bool CanBe(in StoreRefusal refusal) => refusal.Kind switch
    {
        StoreRefusalKind.Absent => _effect.Verb != StoreVerb.Place,
        StoreRefusalKind.HeldByOther => refusal.HeldFor >= TimeSpan.Zero,
        StoreRefusalKind.OtherLimit => _effect.Limit > 0,
        StoreRefusalKind.FenceTooLow when IsExtending => !_effect.Old.IsNone && refusal.Fence > _effect.Fence,
        StoreRefusalKind.FenceTooLow =>
            Purpose is StoreCallPurpose.Grant or StoreCallPurpose.Upgrade && refusal.Fence >= _effect.Token,
        _ => false,
    };
}

namespace LockActors.Engine;

/// <summary>The one call to the lease store that is under way, what it is for, and when to ask again.</summary>
internal struct PendingStoreCall()
{
    /// <summary>Counts the calls without an answer since the last one that had one.</summary>
    public Backoff Retry = new();
    public Backoff Verify = new();
    public TimeSpan UpgradeAt = LongAgo;
    public TimeSpan LoadAt = LongAgo;

    private StoreEffect _effect;

    public Purpose Purpose { get; private set; }

    /// <summary>Before the store was asked last.</summary>
    public TimeSpan Since { get; private set; }

    /// <summary>Loads and changes alternate where both wait.</summary>
    public bool HasJustLoaded { get; private set; }

    public readonly bool IsBusy => Purpose != Purpose.None;

    public readonly bool IsFailing => Retry.Tries > 0;

    /// <summary>No holder expires meanwhile; the store always answers in bounded time.</summary>
    public readonly bool IsExtending => Purpose is Purpose.Renew or Purpose.Verify;

    /// <summary>Whether the store has failed and may not be asked again yet, or is being asked again.</summary>
    public readonly bool IsBackingOff(TimeSpan now) => IsFailing && (IsBusy || Retry.At > now);

    /// <summary>A moment, or the next one at which a store that fails is asked again.</summary>
    public readonly TimeSpan NotBefore(TimeSpan due) => Later(due, Retry.At);

    public void Start(Purpose purpose, in StoreEffect effect, TimeSpan now)
    {
        Invariant.Require(!IsBusy);
        _effect = effect;
        Purpose = purpose;
        Since = now;
        HasJustLoaded = purpose == Purpose.Load;
    }

    public Purpose End(out StoreEffect effect)
    {
        Invariant.Require(IsBusy);
        effect = _effect;
        var purpose = Purpose;
        Purpose = Purpose.None;
        return purpose;
    }

    /// <summary>Whether a refusal can be the answer to the call under way.</summary>
    public readonly bool CanBe(in StoreRefusal refusal) => refusal.Kind switch
    {
        StoreRefusalKind.Absent => _effect.Verb != StoreVerb.Place,
        StoreRefusalKind.HeldByOther => refusal.HeldFor >= TimeSpan.Zero,
        StoreRefusalKind.OtherLimit => _effect.Limit > 0,
        StoreRefusalKind.FenceTooLow when IsExtending => !_effect.Old.IsNone && refusal.Fence > _effect.Fence,
        StoreRefusalKind.FenceTooLow => Purpose is Purpose.Grant or Purpose.Upgrade && refusal.Fence >= _effect.Token,
        _ => false,
    };
}

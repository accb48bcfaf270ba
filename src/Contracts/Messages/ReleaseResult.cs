namespace LockActors.Contracts;

/// <summary>The result of <see cref="ILockGrain.ReleaseAsync"/>.</summary>
[GenerateSerializer, Immutable]
[Alias("LockActors.ReleaseResult")]
public sealed record ReleaseResult
{
    [NonSerialized]
    private UncomparedFlag _repeated;

    [NonSerialized]
    private UncomparedFlag _awaitsStore;

    [NonSerialized]
    private UncomparedFlag _idempotent;

    /// <summary>The outcome of the release.</summary>
    [Id(0)]
    public required ReleaseOutcome Outcome { get; init; }

    /// <summary>How the lease ended, when it was not held and that is known.</summary>
    [Id(1)]
    public EndReason Reason { get; init; }

    /// <summary>The number of re-entrant holds that remain.</summary>
    [Id(2)]
    public int HoldsLeft { get; init; }

    /// <inheritdoc cref="ReleaseReply.StaysHeldFor"/>
    [Id(3)]
    public TimeSpan StaysHeldFor { get; init; }

    /// <inheritdoc cref="ReleaseReply.IsRepeated"/>
    [Id(4)]
    internal bool IsRepeated
    {
        get => _repeated.IsSet;
        set => _repeated = new(value);
    }

    /// <inheritdoc cref="ReleaseReply.AwaitsStore"/>
    [Id(5)]
    internal bool AwaitsStore
    {
        get => _awaitsStore.IsSet;
        set => _awaitsStore = new(value);
    }

    /// <inheritdoc cref="ReleaseReply.IsIdempotent"/>
    [Id(6)]
    internal bool IsIdempotent
    {
        get => _idempotent.IsSet;
        set => _idempotent = new(value);
    }
}

namespace LockActors.EntityFrameworkCore;

/// <summary>A fenced context that the async flow has created. It explains why a later one waits, because its open
/// transaction cannot end while the flow waits. The contexts of parallel tasks belong to other flows.</summary>
/// <remarks>Code sees the contexts of its own method and of its callers. An AsyncLocal value set in an async method is
/// not visible to its caller, so <see cref="Enter"/> must be called from a non-async method.</remarks>
internal sealed class AmbientContext
{
    /// <summary>How many contexts without a transaction a flow remembers, so that a loop does not collect all.
    /// </summary>
    private const int MaxIdleContexts = 16;

    private static readonly AsyncLocal<AmbientContext[]> NewestFirst = new();

    // Weak, because the flow can outlive the context.
    private readonly WeakReference<LifetimeFences?> _fences = new(null);

    /// <summary>The context's fences; null until it exists.</summary>
    public LifetimeFences? Fences
    {
        get => _fences.TryGetTarget(out var fences) ? fences : null;
        set => _fences.SetTarget(value);
    }

    /// <summary>The transactions that the flow's contexts have open now.</summary>
    public static FencedTransaction[] OpenTransactions() =>
        [.. (NewestFirst.Value ?? []).Select(static one => one.Fences?.OpenTransaction).OfType<FencedTransaction>()];

    /// <summary>Records that the calling flow creates a context.</summary>
    public static AmbientContext Enter()
    {
        var entered = new AmbientContext();
        var kept = (NewestFirst.Value ?? [])
            .Where(static (one, age) => age < MaxIdleContexts || one.Fences?.OpenTransaction is not null);
        NewestFirst.Value = [entered, .. kept];
        return entered;
    }
}

using System.Runtime.CompilerServices;

namespace LockActors.Engine;

/// <summary>Tracks the loads of a key from the lease store: the first one, which restores its state, and the calls that
/// wait for a later one.</summary>
/// <remarks>Writing a new key's lease before any load saves a round trip, and is safe because the write fails if
/// another lease exists. Grain storage cannot do so, because it needs the ETag from a read.</remarks>
/// <param name="mayWriteFirst">Whether the store allows a lease to be written before the first load.</param>
internal struct KeyLoader(bool mayWriteFirst)
{
    private static readonly TimeSpan RetryDelay = TimeSpan.FromMilliseconds(100);

    public CallsAwaitingStore<LoadRequest> Requests;

    private FencingToken _fenceWhenFree;
    private StrongBox<StaleLeases.Entry>? _unremoved;

    /// <summary>The state of the previous activation, until the first load has completed.</summary>
    public MigrationState? Migration { get; private set; }

    /// <summary>Whether the next lease may be written before the first load.</summary>
    public bool MayWriteFirst { get; private set; } = mayWriteFirst;

    /// <summary>When the first load may be repeated after a failure.</summary>
    public TimeSpan RetryAt { get; private set; } = LongAgo;

    /// <summary>The store call whose refusal the next load is to explain, or none.</summary>
    public StoreCallPurpose Refused { get; private set; }

    /// <summary>The ended lease that the refused call was to remove or replace, if the store may still list its holders
    /// under another id or epoch.</summary>
    public StaleLeases.Entry? Unremoved
    {
        readonly get => _unremoved?.Value;
        set => _unremoved = value is { } entry ? new(entry) : null;
    }

    /// <summary>Whether the first load is needed: a request waits for it, or an earlier lease may have to be removed.
    /// </summary>
    public readonly bool NeedsFirstLoad(in WaiterQueue queue, in StaleLeases stale, TimeSpan now) =>
        queue.Count > 0 || stale.Count > 0 || Migration?.MayHaveLeftALease(now) == true;

    /// <summary>Whether a call that the last load has served names a holder of a stored lease.</summary>
    public readonly bool IsNamedByCall(RestoredLease found)
    {
        foreach (var load in Requests.Asked)
        {
            if (!load.Holder.IsNone && load.ListsHolder(found))
            {
                return true;
            }
        }

        return false;
    }

    public void RequireLoadBeforeWrite() => MayWriteFirst = false;

    /// <summary>Requests a load to learn why the store has refused a call, such as that another activation has claimed
    /// the lease, or what has become of a grant whose outcome is unknown.</summary>
    public void LoadToExplain(StoreCallPurpose refused)
    {
        Refused = refused;
        Requests.Add(new());
    }

    public StoreCallPurpose TakeRefused()
    {
        var refused = Refused;
        Refused = StoreCallPurpose.None;
        _unremoved = null;
        return refused;
    }

    /// <summary>Records that the load after a refused grant has found no lease.</summary>
    /// <returns>Whether a lease has come and gone since the last such load. If not, a third-party client has caused
    /// the refusal.</returns>
    public bool NoteFree(FencingToken fence)
    {
        var isNew = fence > _fenceWhenFree;
        _fenceWhenFree = fence;
        return isNew;
    }

    public void RetryNow() => RetryAt = LongAgo;

    public void RetryLater(TimeSpan now) => RetryAt = now + RetryDelay;

    /// <summary>Saves the state of the previous activation until the first load has completed.</summary>
    public void OnMigrated(LeftKey left, TimeSpan now)
    {
        Migration = new(left, now);
        RequireLoadBeforeWrite();
    }

    /// <summary>Creates the store call that serves all requests so far.</summary>
    public StoreEffect Start()
    {
        RequireLoadBeforeWrite();
        Requests.MarkAsked();
        return new() { Verb = StoreVerb.Load };
    }

    public void ForgetMigration() => Migration = null;
}

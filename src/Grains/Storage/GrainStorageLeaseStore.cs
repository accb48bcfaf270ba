using System.Text;
using LockActors.Actors;
using LockActors.Engine;
using LockActors.Monitoring;
using Microsoft.Extensions.Logging;
using Orleans.Storage;

namespace LockActors.Grains;

/// <summary>Stores leases in an Orleans grain storage. Every change is a conditional write, which succeeds only if the
/// row still has the version (ETag) that this silo knows.</summary>
/// <remarks>The storage does not expire leases, and no clocks are compared. A lease that this silo did not write counts
/// as held until its whole TTL has passed since this silo first saw that version of its row. A renewal changes the
/// version, so a silo that replaces a lease knows that it was not renewed. The DynamoDB lock client takes over leases
/// in the same way. Rows are never deleted here: a recreated row may reuse an old version, which a paused silo could
/// still overwrite.</remarks>
internal sealed class GrainStorageLeaseStore : ILeaseStore, ILeaseStoreHealth, IMayLoseData, IKeepsExpiredLeases
{
    /// <summary>How often a change is attempted if other silos keep writing first.</summary>
    private const int Attempts = 4;

    /// <summary>The most bytes of a holder journal in a row. Storages limit a row's size, DynamoDB to 400 KB.</summary>
    private const int MaxJournalBytes = 256 * 1024;

    /// <summary>The key that health checks read.</summary>
    private static readonly LockKey Spare = LockKey.Parse("lockactors/health");

    private readonly IGrainStorage _storage;
    private readonly string _name;
    private readonly GrainStorageOptions _options;
    private readonly TimeProvider _time;
    private readonly TimeSpan _started;
    private readonly RowCache _seen;
    private readonly GrainStorageClient _calls;

    /// <summary>Expired leases are cleared one at a time, so that a burst of them delays no renewal.</summary>
    private readonly SemaphoreSlim _clearing = new(1);

    public GrainStorageLeaseStore(
        IGrainStorage storage,
        string name,
        GrainStorageOptions options,
        TimeProvider time,
        ILogger log,
        Func<bool> hasOneRowSilos)
    {
        _storage = storage;
        _name = name;
        _options = options;
        _time = time;
        _started = time.Monotonic();
        _seen = new RowCache(time);
        _calls = new GrainStorageClient(storage, name, options, time, log, hasOneRowSilos);
    }

    public bool IsDurable => true;

    public bool RecordsHolders => true;

    /// <summary>Whether the storage keeps its rows in the silos' memory.</summary>
    public bool IsInMemory => OrleansProviders.IsInMemory(_storage);

    public ValueTask<StoreReply> PlaceAsync(LockKey key, StoreEffect effect) =>
        ChangeAsync(key, effect, "grant", Place);

    public ValueTask<StoreReply> ReplaceAsync(LockKey key, StoreEffect effect) => PlaceAsync(key, effect);

    public ValueTask<StoreReply> ExtendAsync(LockKey key, StoreEffect effect) => effect switch
    {
        { WritesOnlyJournal: true } => ChangeAsync(key, effect, "renew", ReplaceJournal),
        { Ttl.Ticks: 0 } => VerifyAsync(key, effect),
        _ => ChangeAsync(key, effect, "renew", Extend),
    };

    public ValueTask<StoreReply> RemoveAsync(LockKey key, StoreEffect effect) =>
        ChangeAsync(key, effect, "release", Remove);

    public async ValueTask<StoredState> LoadAsync(LockKey key) =>
        await ReadAsync(key).ConfigureAwait(false) is { } seen
            ? new StoredState(IsKnown: true, seen.ToLease(key, _time.Monotonic()), seen.Fence)
            : StoredState.Unanswered(_calls.Failure);

    /// <summary>Sends no notifications. Only lock services use these rows.</summary>
    public IDisposable? WatchOutside(LockKey key, Action onFreed) => null;

    /// <summary>A row can outlast the lease in memory by the duration of its last write.</summary>
    public void ClearIfExpired(LockKey key)
    {
        if (_seen.TakeExpiring(key, within: _options.CallTimeout) is { } seen)
        {
            BackgroundWork.Run(() => ClearAsync(key, seen), static _ => { });
        }
    }

    public string Kind => "storage";

    /// <summary>Checks with a write, as a grant needs one. A storage that is full may still serve reads.</summary>
    public async ValueTask<string?> CheckAsync(LockKey spare)
    {
        if (await _calls.ReadAsync(spare).ConfigureAwait(false) is not { } seen)
        {
            return _calls.Failure;
        }

        // A version conflict also shows that the storage works.
        var (outcome, _) = await _calls.WriteAsync(spare, "check", seen.Row, seen).ConfigureAwait(false);
        return outcome == StoreOutcome.Failed ? _calls.Failure : null;
    }

    /// <summary>Any other storage is trusted to keep its rows, as it must keep the state of grains.</summary>
    public ValueTask<TimeSpan> ReadAgeAsync() => new(IsInMemory ? _time.Monotonic() - _started : TimeSpan.MaxValue);

    public async ValueTask<IReadOnlyList<StoreMaster>> AskAsync(CancellationToken cancellationToken = default)
    {
        var start = _time.Monotonic();
        var answers = await _calls.ReadAsync(Spare).WaitAsync(cancellationToken).ConfigureAwait(false)
            is not null;
        var isUp = answers && _calls.WriteFailure is null;
        return
        [
            new StoreMaster
            {
                EndPoint = _name,
                Up = answers,
                Latency = answers ? _time.Monotonic() - start : null,
                ReadOnly = answers && !isUp,
                Votes = isUp,
            },
        ];
    }

    /// <summary>Describes the store for error messages.</summary>
    public override string ToString() => $"grain storage '{_name}' ({_storage.GetType().Name})";

    /// <summary>Computes the row after a change, or the reason to refuse it. A refusal counts only if the row was just
    /// read, because the cached row may be stale.</summary>
    private delegate StoreRefusal? Edit(CachedRow seen, in StoreEffect effect, TimeSpan now, out LeaseRow row);

    private async ValueTask<StoreReply> ChangeAsync(LockKey key, StoreEffect effect, string verb, Edit edit)
    {
        var seen = _seen.Find(key);
        for (var attempt = 0; attempt < Attempts; attempt++)
        {
            var isRead = seen is null;
            seen ??= await ReadAsync(key).ConfigureAwait(false);
            if (seen is null)
            {
                return StoreReply.Unanswered(_calls.Failure);
            }

            var now = _time.Monotonic();
            if (edit(seen, effect, now, out var row) is { } refusal)
            {
                if (isRead)
                {
                    return new StoreReply(StoreOutcome.Refused, refusal);
                }
            }
            else
            {
                _seen.Expect(key, effect.WritesOnlyJournal ? new(row, ETag: null, now) : null);
                var (outcome, written) = await _calls.WriteAsync(key, verb, row, seen).ConfigureAwait(false);
                if (outcome == StoreOutcome.Done)
                {
                    var promisedBefore = effect.Verb == StoreVerb.Extend ? seen.PromisedUntil : now;
                    _seen.Note(key, written! with { PromisedUntil = TimeMath.Later(promisedBefore, now + effect.Ttl) });
                    return StoreReply.Done;
                }

                if (outcome == StoreOutcome.Failed)
                {
                    // The write may have succeeded, or may succeed later, so the next decision must read the row first.
                    _seen.Doubt(key);
                    return StoreReply.Unanswered(_calls.Failure);
                }
            }

            seen = null;
        }

        return StoreReply.Unanswered("other silos keep changing the lock's row");
    }

    /// <summary>Removes a lease once it has expired. The write fails if its row has changed, as by a renewal.</summary>
    private async Task ClearAsync(LockKey key, CachedRow seen)
    {
        while (seen.HeldFor(_time.Monotonic()) is { Ticks: > 0 } left)
        {
            await Task.Delay(TimeSpan.FromMilliseconds(Milliseconds(left)), _time).ConfigureAwait(false);
        }

        await _clearing.WaitAsync().ConfigureAwait(false);
        try
        {
            await _calls.WriteAsync(key, "release", new() { Fence = seen.Row.Fence }, seen).ConfigureAwait(false);
        }
        finally
        {
            _clearing.Release();
        }
    }

    private async ValueTask<StoreReply> VerifyAsync(LockKey key, StoreEffect effect)
    {
        if (await ReadAsync(key).ConfigureAwait(false) is not { } seen)
        {
            return StoreReply.Unanswered(_calls.Failure);
        }

        return seen.Lease == effect.Lease || (!effect.Old.IsNone && seen.Lease == effect.Old)
            ? StoreReply.Done
            : new StoreReply(StoreOutcome.Refused, Missing(seen, _time.Monotonic()));
    }

    private async ValueTask<CachedRow?> ReadAsync(LockKey key) =>
        await _calls.ReadAsync(key).ConfigureAwait(false) is { } read ? _seen.Note(key, read) : null;

    private static StoreRefusal? Place(CachedRow seen, in StoreEffect effect, TimeSpan now, out LeaseRow row)
    {
        row = seen.Row;
        var heldFor = seen.HeldFor(now);
        var isMine = (seen.Lease == effect.Lease && (seen.Lease.IsOfGroup || seen.Row.TokenBlock == effect.TokenBlock))
            || (seen.Lease == effect.Old && seen.TtlLeft(now) <= effect.OldLeftAtMost && IsAsLeft(seen, effect));
        if (heldFor > TimeSpan.Zero && !isMine)
        {
            return new StoreRefusal(StoreRefusalKind.HeldByOther, heldFor, seen.Fence)
            {
                Tag = seen.Lease.IsOfGroup ? new(seen.Lease.Service) : default,
            };
        }

        if (effect.Token <= seen.Fence)
        {
            return new StoreRefusal(StoreRefusalKind.FenceTooLow, Fence: seen.Fence);
        }

        row = RowOf(effect);
        return null;
    }

    /// <summary>Whether the old lease is still in the expected epoch, so that no other silo has claimed it.</summary>
    private static bool IsAsLeft(CachedRow seen, in StoreEffect effect) =>
        effect.OldEpoch == 0 || effect.OldEpoch == seen.Row.TokenBlock;

    private static LeaseRow RowOf(in StoreEffect effect) => new()
    {
        Lease = effect.Lease.ToBits(),
        Token = effect.Token.Value,
        TokenBlock = effect.Lease.IsOfGroup ? 1
            : (int)(effect.Fence.Value - effect.Token.Value) + 1 + effect.MoreTokens,
        TtlMs = Milliseconds(effect.Ttl),
        Holder = effect.Holder.Value,
        Scope = effect.ReentrancyScope.ToBits(),
        Request = effect.Request.Value,
        IsReentered = effect.IsReentered,
        Fence = effect.Fence.Value + effect.MoreTokens,
        Journal = JournalOf(effect),
    };

    /// <summary>A lock with too many holders for one row keeps working, and only its recovery is slower.</summary>
    private static string? JournalOf(in StoreEffect effect) => effect.Journal switch
    {
        null => null,
        { Length: <= MaxJournalBytes } journal
            when journal.ToText() is var text && Encoding.UTF8.GetByteCount(text) <= MaxJournalBytes => text,
        var journal => StoredJournal.WithoutHolders(journal.Commit, effect.Ttl).Text,
    };

    private static StoreRefusal? Extend(CachedRow seen, in StoreEffect effect, TimeSpan now, out LeaseRow row)
    {
        row = seen.Row;
        var isTakenOver = !effect.Old.IsNone && seen.Lease == effect.Old && seen.TtlLeft(now) <= effect.OldLeftAtMost;
        if (seen.Lease != effect.Lease && !isTakenOver)
        {
            // If the counter is below the lease's own token, the storage has lost the lease: a backup was restored, or
            // a lagging replica was promoted.
            var isForgotten = !effect.MustExist && seen.Fence < effect.Token
                && (seen.HeldFor(now) <= TimeSpan.Zero || seen.Lease == effect.LastEnded);
            row = isForgotten ? RowOf(effect) : row;
            return isForgotten ? null : Missing(seen, now);
        }

        if (!IsAsLeft(seen, effect) || effect.PredatesRewrite(seen.Row.Token)
            || effect.Journal?.IsOvertakenBy(seen.Lease, seen.Journal?.Commit.Version ?? 0) == true)
        {
            return Missing(seen, now);
        }

        if (isTakenOver && seen.Fence > effect.Fence)
        {
            return new StoreRefusal(StoreRefusalKind.FenceTooLow, Fence: seen.Fence);
        }

        // An extension never shortens a lease. After a slow load, its sender underestimates the time that is left.
        var left = seen.PromisedUntil - now;
        row = seen.Row.Copy();
        row.Lease = effect.Lease.ToBits();
        row.Token = isTakenOver ? effect.Token.Value : row.Token;
        row.TtlMs = Milliseconds(left > effect.Ttl ? left : effect.Ttl);
        row.Holder = effect.Holder.Value;
        row.Journal = JournalOf(effect);
        row.IsReentered |= effect.IsReentered;
        row.TokenBlock += effect.MoreTokens;
        row.Fence = Math.Max(row.Fence, effect.Fence.Value) + effect.MoreTokens;
        return null;
    }

    /// <summary>Replaces the journal. A new version of the row starts its TTL anew, so that is set to the time left.
    /// </summary>
    private static StoreRefusal? ReplaceJournal(CachedRow seen, in StoreEffect effect, TimeSpan now, out LeaseRow row)
    {
        row = seen.Row;
        if (seen.Lease != effect.Lease || seen.TtlLeft(now) <= TimeSpan.Zero || !IsAsLeft(seen, effect)
            || effect.Journal!.IsOvertakenBy(seen.Lease, seen.Journal?.Commit.Version ?? 0))
        {
            return Missing(seen, now);
        }

        row = seen.Row.Copy();
        row.TtlMs = Milliseconds(seen.TtlLeft(now));
        row.Journal = JournalOf(effect);
        return null;
    }

    private static StoreRefusal? Remove(CachedRow seen, in StoreEffect effect, TimeSpan now, out LeaseRow row)
    {
        row = new LeaseRow { Fence = seen.Row.Fence };
        if (seen.Lease == effect.Lease && seen.TtlLeft(now) <= effect.OldLeftAtMost && IsAsLeft(seen, effect))
        {
            row.Fence += effect.MustRaiseFenceIn(seen.Row.TokenBlock) ? 1 : 0;
            return null;
        }

        // A write that timed out may still arrive with this lease. Rewriting the row changes its version, so that write
        // will fail.
        var refusal = Missing(seen, now);
        return refusal.Kind == StoreRefusalKind.Absent ? null : refusal;
    }

    private static StoreRefusal Missing(CachedRow seen, TimeSpan now) => seen.HeldFor(now) is var left
        && left > TimeSpan.Zero
            ? new StoreRefusal(StoreRefusalKind.HeldByOther, left, seen.Fence)
            : new StoreRefusal(StoreRefusalKind.Absent, Fence: seen.Fence);

    private static long Milliseconds(TimeSpan span) => Math.Max(1, (long)Math.Ceiling(span.TotalMilliseconds));
}

namespace LockActors.Engine;

/// <summary>Collects the changes of a shared lease's holders until the store has them, and turns them into the next
/// write of the <see cref="HolderJournal"/>.</summary>
/// <remarks>The plain readers of a hot lock (<see cref="ReaderRate"/>) are recorded in the background. That begins only
/// once the stored journal says that it may omit readers, and ends before the write that declares it complete again.
/// </remarks>
internal sealed class HolderRecorder
{
    /// <summary>How many writes of slack a journal has before it is compacted. A snapshot replaces it when it has more
    /// than twice the lines of that snapshot, plus the lines of this many writes. On average, a change therefore costs
    /// the same with any number of holders.</summary>
    private const int SpareWrites = 8;
    private const int MaxSpareLines = 256;

    private const int FormerIdsKept = 32;

    /// <summary>The most versions that a claim skips. Redis compares versions as doubles, which leaves room for 2^33
    /// claims of one lease.</summary>
    private const int MaxVersionGap = 1 << 20;

    /// <summary>The last ids that the lease has had, which every snapshot lists. An activation that had one of them may
    /// not know that the lease has changed hands, and would remove it if it got that id again.</summary>
    private readonly List<LeaseId> _formerIds = [];

    private readonly HashSet<Holder> _changed = [];

    /// <summary>The ended holders that the store has not yet acknowledged. The first <see cref="_endedInJournal"/> of
    /// them are already in the journal.</summary>
    private readonly List<(LeaseId Lease, EndReason Reason)> _ended = [];
    private int _endedInJournal;

    private HolderJournal? _journal;
    private int _lines;
    private long _version;

    /// <summary>The id under which this activation writes the lease, and its first version with that id.</summary>
    private (LeaseId Lease, long FirstVersion) _own;

    /// <summary>The last version that is known under <see cref="Lease.Former"/>.</summary>
    private long _formerVersion;

    /// <summary>The last version that the store acknowledged, or that was loaded from it.</summary>
    private long _storedVersion;
    private JournalSync _sync;
    private ReaderRecording _readerRecording;

    /// <summary>Whether the writes since the last acknowledged one have changed more than expiry times.</summary>
    private bool _hasUnacknowledgedChanges;

    /// <summary>Whether the store may or may not list the waiters of a batch, so that only a snapshot can follow.
    /// </summary>
    private bool _isBatchUnacknowledged;
    private ReaderRate _readers = new();

    public EndedHolders EndedHolders { get; } = new();

    /// <summary>Whether the store may lack a change that must be written now.</summary>
    public bool HasUnwritten => _sync != JournalSync.Stored;

    /// <summary>Whether the stored journal may omit readers. If so, a later write must complete it.</summary>
    public bool IsOpen => _readerRecording != ReaderRecording.Immediate;

    /// <summary>Whether a holder may be answered before it is recorded.</summary>
    public bool Defers(LeaseId holder) => _readerRecording == ReaderRecording.Deferred && holder.Permits == 1;

    public void OnReaderJoined(TimeSpan now) => _readers.OnJoined(now);

    /// <summary>Stops deferring the writes of readers, before a deactivation.</summary>
    public void Close()
    {
        _readers = new();
        if (IsOpen)
        {
            _readerRecording = ReaderRecording.Announced;
            _sync |= JournalSync.Changed;
        }
    }

    public void OnChanged(Holder holder)
    {
        _changed.Add(holder);
        RequireWriteOf(holder.Lease);
    }

    public void OnEnded(LeaseId lease, EndReason reason)
    {
        _ended.Add((lease, reason));
        RequireWriteOf(lease);
    }

    public void OnEnded(Holder holder, EndReason reason)
    {
        _changed.Remove(holder);
        if (!holder.IsUnrecorded)
        {
            OnEnded(holder.Lease, reason);
        }
    }

    /// <summary>Drops a holder whose record has expired. The journal must not list it as ended, because a data loss may
    /// have hidden its renewal.</summary>
    public void OnRecordExpired(Holder holder) => _changed.Remove(holder);

    public void OnWritten(HolderJournal written, TimeSpan now)
    {
        _storedVersion = written.Version;
        if (IsOpen)
        {
            _readerRecording = _readers.IsHot(now) ? ReaderRecording.Deferred : ReaderRecording.Announced;
        }

        _sync &= ~JournalSync.Unacknowledged;
        _hasUnacknowledgedChanges = false;
        _ended.RemoveRange(0, _endedInJournal);
        _endedInJournal = 0;
    }

    /// <summary>Handles a write whose outcome is unknown. If it only renewed holders, it is not repeated here, because
    /// they retry their renewals. If every shared lease repeated it too, those writes would keep a slow store from ever
    /// catching up.</summary>
    public void OnFailed() =>
        _sync = _hasUnacknowledgedChanges ? _sync | JournalSync.Unacknowledged : _sync & ~JournalSync.Unacknowledged;

    /// <summary>Adds waiters to the write that was just created. They count as recorded once
    /// <see cref="OnBatchWritten"/> is called.</summary>
    public HolderJournal Propose(ReadOnlySpan<HolderRecord> waiters)
    {
        _isBatchUnacknowledged = true;
        _hasUnacknowledgedChanges = true;
        return _journal!.With(waiters);
    }

    /// <summary>Continues from the journal of a batch, which the store has written.</summary>
    public void OnBatchWritten(GrantBatch batch)
    {
        _journal = batch.Journal;
        _lines += batch.Holders.Length + 1;
        _isBatchUnacknowledged = false;
    }

    /// <summary>Drops the journal. The list of recently ended holders is kept, in case another activation has taken the
    /// lease over and still lists those holders.</summary>
    public void OnLeaseEnded()
    {
        _journal = null;
        _formerIds.Clear();
        EndedHolders.Clear();
        _changed.Clear();
        _sync = JournalSync.Stored;
        _readerRecording = ReaderRecording.Immediate;
        _hasUnacknowledgedChanges = false;
    }

    /// <summary>Continues from a journal that was loaded.</summary>
    /// <returns>The holders that have ended for good here, although that journal may list them.</returns>
    public HashSet<LeaseId> OnLoaded(StoredJournal? journal)
    {
        var version = journal?.Commit.Version ?? 0;
        _formerIds.AddRange(JournalFormat.ReadFormerIds(journal?.Text ?? ""));
        var ended = _ended.Where(static each => each.Reason.IsFinal()).Select(static each => each.Lease).ToHashSet();
        _storedVersion = version;
        _formerVersion = version;
        _version = Math.Max(_version, version);
        _ended.Clear();
        _endedInJournal = 0;
        return ended;
    }

    /// <summary>Records the journal that the store has in place of this activation's claim, which the next claim must
    /// still find.</summary>
    /// <returns>Whether it is later than the journal that was claimed.</returns>
    public bool OnClaimLost(StoredJournal found)
    {
        var isLater = found.Commit.Version > _formerVersion;
        _formerVersion = found.Commit.Version;
        return isLater;
    }

    /// <summary>Prepares a write that changes the id of a lease. The new id is none of its earlier ones. Another
    /// activation may claim the same id, so the versions of a claim begin after a random gap.</summary>
    public void OnRenaming(ref Lease lease, uint random)
    {
        if (!_formerIds.Contains(lease.Former))
        {
            _formerIds.Add(lease.Former);
            _formerIds.RemoveRange(0, Math.Max(0, _formerIds.Count - FormerIdsKept));
        }

        while (_formerIds.Contains(lease.Id))
        {
            lease.Id = lease.Id.Next();
        }

        if (lease.Id == _own.Lease)
        {
            return;
        }

        if (lease.IsShortening)
        {
            _formerVersion = _version;
            _own.Lease = lease.Id;
        }
        else
        {
            _version += random % MaxVersionGap;
            _own = (lease.Id, _version + 1);
        }
    }

    /// <summary>Whether another activation has written the lease since this one last loaded or wrote it.</summary>
    /// <param name="found">The same lease as the store has it now.</param>
    public bool IsChangedElsewhere(RestoredLease found, in Lease lease)
    {
        var version = found.Journal?.Commit.Version ?? 0;
        if (found.Lease == lease.Id)
        {
            return found.Lease != _own.Lease || HolderJournal.IsOutside(version, _own.FirstVersion, _version);
        }

        return found.Lease == lease.Former ? version > _formerVersion : lease.IsUnclaimed || version > _storedVersion;
    }

    /// <summary>Creates the journal of a new lease, whose only holder is the waiter.</summary>
    public HolderJournal Begin(Waiter first, in StoreEffect placing, TimeSpan now)
    {
        _journal = null;
        _own = (placing.Lease, FirstVersion: 0);
        var commit = new JournalCommit(now, placing.Ttl, placing.Limit, default, placing.Lease, ++_version);

        // The lease may replace an earlier write of its waiter, which differs only in the id's last digits.
        _formerVersion = _version;
        return Append([first.ToRecord(placing.Lease, placing.Token, now)], [], commit);
    }

    /// <summary>Creates the journal for an extension, with the validity that it will give to each renewal.</summary>
    public HolderJournal Continue(
        in Lease lease, in Holders holders, ReadOnlySpan<RenewalRequest> renewals, TimeSpan ttl, TimeSpan now)
    {
        _hasUnacknowledgedChanges |=
            _changed.Count + _ended.Count > 0 || (_sync & JournalSync.Changed) != 0 || IsOpen || lease.IsShortening;
        foreach (ref readonly var renewal in renewals)
        {
            _hasUnacknowledgedChanges |= renewal.Holder.IsNone || !renewal.Request.IsNone;
            if (holders.Find(renewal.Holder) is { } holder)
            {
                holder.RecordedUntil = Later(holder.RecordedUntil, now + renewal.Validity);
                holder.Ttl = renewal.Ttl;
                OnChanged(holder);
            }
        }

        var changes = _changed.Count + _ended.Count - _endedInJournal;
        var spare = Math.Min(SpareWrites * changes, MaxSpareLines);
        if (!lease.Former.IsNone || _isBatchUnacknowledged || _lines + changes > (2 * holders.Count) + spare)
        {
            _journal = null;
        }

        var hasPermits = lease.Id.IsOfSemaphore;
        var records = (_journal is null ? holders.Known : _changed).Select(each => each.ToRecord(hasPermits)).ToArray();
        LeaseId[] ended = _journal is null
            ? [.. _formerIds, .. holders.Unknown is null ? [] : EndedHolders.All]
            : [.. _ended.Skip(_endedInJournal).Select(static each => each.Lease)];

        // The placeholder for unknown holders must not be prolonged if it may stand for an upgradeable reader.
        var lacksOnlyReaders = !hasPermits && holders.KnowsLimitedShares;
        _readerRecording = (lacksOnlyReaders && _readers.IsHot(now), _readerRecording) switch
        {
            (false, _) => ReaderRecording.Immediate,
            (true, ReaderRecording.Immediate) => ReaderRecording.Announced,
            _ => _readerRecording,
        };
        var unknownFor = IsOpen ? ttl : Later(holders.Unknown?.Deadline - now ?? default, TimeSpan.Zero);
        var commit = new JournalCommit(now, ttl, holders.Limits.Current, unknownFor, lease.Id, ++_version)
        {
            LacksOnlyReaders = lacksOnlyReaders,
        };
        return Append(records, ended, commit);
    }

    private void RequireWriteOf(LeaseId holder) => _sync |= Defers(holder) ? JournalSync.Stored : JournalSync.Changed;

    private HolderJournal Append(
        ReadOnlySpan<HolderRecord> holders, ReadOnlySpan<LeaseId> ended, in JournalCommit commit)
    {
        _lines = (_journal is null ? 0 : _lines + ended.Length) + holders.Length + 1;
        _journal = new(_journal, JournalFormat.Write(holders, ended, commit), commit)
        {
            FirstVersion = _own.FirstVersion,
            FormerVersion = _formerVersion,
        };
        foreach (var holder in _changed)
        {
            holder.IsUnrecorded = false;
        }

        _changed.Clear();
        _isBatchUnacknowledged = false;
        _endedInJournal = _ended.Count;
        _sync = JournalSync.Unacknowledged;
        return _journal;
    }
}

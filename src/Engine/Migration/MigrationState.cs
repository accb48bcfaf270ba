namespace LockActors.Engine;

/// <summary>Holds the state that the previous activation exported until the key has been loaded, and converts between
/// holders and <see cref="LeftKey"/>. An exclusive holder is in <see cref="LeftKey.Holds"/>, and shared holders are in
/// <see cref="LeftKey.Readers"/>.</summary>
/// <param name="At">When it arrived.</param>
internal sealed record MigrationState(LeftKey Left, TimeSpan At)
{
    /// <summary>Exports a lease and its holders.</summary>
    public static LeftKey Of(in Lease lease, in Holders holders, object? cacheOwner, TimeSpan now) => new()
    {
        Lease = lease.Describe(now),
        IsRecovered = lease.State == LeaseState.Recovered,
        MayLackHolders = lease.IsKnownOnlyFromStore,
        Holds = holders.Only is { MayHaveMoreRequests: false } only ? only.Requests : [],
        DoneHolds = holders.Only?.DoneRequests,
        ConfirmWithin = holders.Only is { Grant.IsProvisional: true } silent ? silent.Deadline - now : null,
        Readers = holders.ShareLease ? [.. holders.Known.Select(holder => Of(holder, now))] : [],
        OtherReadersFor = holders.Unknown?.Deadline - now ?? default,
        LacksOnlyReaders = holders is { Unknown: not null, LacksOnlyReaders: true },
        Limit = holders.Limits.Current,
        Permits = holders.PermitsInUse,
        Keeper = cacheOwner,
        HeldFor = now - lease.GrantedAt,
        TraceId = holders.Only?.TraceId,
        HolderSilo = holders.Only?.Silo,
    };

    /// <summary>The known requests of the exported readers or holders of permits.</summary>
    public IEnumerable<RequestId> ReaderRequests =>
        Left.Readers.Select(static reader => reader.Request).Where(static request => !request.IsNone);

    /// <summary>The permits that were in use.</summary>
    public int Permits => Math.Max(Left.Permits, Left.Readers.Sum(static reader => reader.Lease.Permits));

    /// <summary>When the exported lease expires, or null if there is none.</summary>
    public TimeSpan? LeaseUntil => At + Left.Lease?.Left;

    /// <summary>Whether the store has reported possible data loss since the state arrived.</summary>
    public bool MayBeLost { get; set; }

    /// <summary>The fencing counter as the previous activation has left it in the store. For an exclusive lease, the
    /// exported counter can be higher, because it includes the tokens of refused writes.</summary>
    private FencingToken FenceOfLease => Left.Lease is { Lease.IsOfGroup: false } lease
        ? new(lease.Token.Value + lease.TokenBlock - 1)
        : Left.Fence;

    /// <summary>Whether the exported state includes the given holder.</summary>
    public bool Lists(LeaseId holder) =>
        Left.Lease?.Lease == holder || Left.Readers.Any(reader => reader.Lease == holder);

    /// <summary>Whether the exported state includes a hold of the given request.</summary>
    public bool Lists(RequestId request) => Left.Holds.Contains(request) || ReaderRequests.Contains(request);

    /// <summary>Whether the store may have a lease that the previous activation wrote for a waiter, but never granted.
    /// Only a load finds it, so a load is needed even if that waiter has given up since.</summary>
    public bool MayHaveLeftALease(TimeSpan now) => Left.Waiting.Any(request => now < At + request.Ttl);

    /// <summary>Whether the exported lease must be written again after the first load. If the store lacks it, only a
    /// higher fencing counter shows that it has ended elsewhere.</summary>
    public bool NeedsRestoring(RestoredLease? found, FencingToken fence) =>
        !Left.IsRecovered && (MayBeLost || (found is null && fence <= FenceOfLease));

    /// <summary>Whether another activation may have restored the exported shared lease after a data loss, under its own
    /// id. If it had claimed the lease instead, the fencing counter would be higher.</summary>
    public bool MayBeRestoredAs(LeaseId adopted, FencingToken fence, TimeSpan now) =>
        !Left.IsRecovered && adopted.IsOfGroup && (MayBeLost || fence < Left.Fence)
        && LeaseAt(now) is { Lease: var exported } && exported != adopted && exported.IsSameGroup(adopted);

    /// <inheritdoc cref="Lease.HasUndone"/>
    public bool HasUndone(RestoredLease found) => Left is { IsRecovered: false, Lease.Lease: var shared }
        && found.IsUpgradeOf(shared) && found.Token <= Left.Fence;

    /// <summary>Whether the store lacks the id of the exported shared lease, or has any exported lease with less time
    /// or without one of its holders, and no data loss is known. Another activation or a slow migration may be the
    /// cause, or a loss that has yet to be noticed.</summary>
    public bool IsContradictedBy(RestoredLease[] loaded, TimeSpan now) => !MayBeLost
        && (Array.Find(loaded, each => each.Lease == Left.Lease?.Lease) is { } found
            ? LacksRenewal(found, now) || LacksHold(found) || LacksHolder(found, now)
            : !Left.IsRecovered && LeaseAt(now) is { Lease.IsOfGroup: true });

    /// <summary>Whether the journal of the exported shared lease lacks a confirmed holder, or its last renewal.
    /// </summary>
    public bool LacksHolder(RestoredLease found, TimeSpan now)
    {
        if (Left.IsRecovered || Left.Readers.Count == 0 || found.Lease != Left.Lease?.Lease || found.Journal is null)
        {
            return false;
        }

        var readAt = found.Journal.Commit.At + found.Journal.AgeAt(found.Left);
        var recorded = (JournalFormat.ReadHolders(found.Journal.Text) ?? [])
            .ToDictionary(static record => record.Lease, record => record.Until - readAt);
        return Left.Readers.Any(reader =>
            reader.ConfirmWithin is null && IsShort(recorded.GetValueOrDefault(reader.Lease), At + reader.Left - now));
    }

    /// <summary>Whether the store has lost a hold of the exported scope that has not ended. The lease is then held even
    /// if all of its stored holds have ended.</summary>
    public bool HasHoldMissingFrom(RestoredLease found, EndedRequests? outcomes) =>
        Left.Lease is { ReentrancyScope.IsNone: false } exported && found.Lease == exported.Lease
        && (MayBeLost || !Epoch.Of(found).IsAfter(Epoch.Of(exported))) && ScopeJournal.HoldsOf(found) is { } stored
        && Left.Holds.Any(hold => !stored.ContainsKey(hold) && outcomes?.Find(hold)?.EndsHoldOf(found.Lease) != true);

    /// <summary>Whether another activation has ended an exported shared lease that the store lacks. The fencing counter
    /// shows that, or a later lease does. For an exclusive lease, a later verification detects it instead.</summary>
    /// <param name="latest">The first token of the latest lease that this process has stored.</param>
    public bool HasEndedElsewhere(FencingToken fence, FencingToken latest) =>
        Left.Lease is { Lease.IsOfGroup: true } shared
        && (shared.Token < latest || (!MayBeLost && fence > Left.Fence));

    /// <summary>Whether the exported lease is newer than the stored one, because the store has reverted to an earlier
    /// state, or a standby has restored an outdated lease. Such a restore can raise the fencing counter.</summary>
    public bool IsNewerThan(RestoredLease? found, FencingToken fence, TimeSpan now) =>
        found is not null && LeaseAt(now) is { } exported
        && (fence < exported.Token || HasEndedBefore(found, exported))
        && !(found.Lease.IsOfGroup && exported.Lease.IsSameGroup(found.Lease));

    /// <summary>The exported lease with its remaining time, for a store that has lost it.</summary>
    public RestoredLease? LeaseAt(TimeSpan now) =>
        Left.Lease is { } lease && lease.Left > now - At ? lease with { Left = lease.Left - (now - At) } : null;

    /// <summary>The lease to write into a store that has lost it. An exclusive one with a reader is an upgrade whose
    /// outcome is unknown. It was exported with the reader's token, and needs the one that it has proposed.</summary>
    public RestoredLease? LeaseToRestore(TimeSpan now) =>
        LeaseAt(now) is { Lease.IsOfGroup: false } upgrade && Left.Readers.Count > 0
            ? upgrade with { Token = Left.Fence }
            : LeaseAt(now);

    /// <summary>Gives an adopted read lock the exported token, if that is higher. The previous activation has then
    /// found the lease after a later one, and had yet to store the token for its new readers.</summary>
    public void KeepTokenOfReaders(ref Lease adopted)
    {
        if (Left.Lease is { Mode: LockMode.Shared } exported && adopted.Id.IsSameGroup(exported.Lease)
            && exported.Token > adopted.Token)
        {
            adopted.Token = exported.Token;
            adopted.Fence = Math.Max(adopted.Fence, exported.Token.Value);
        }
    }

    /// <summary>Exports the lease and its holders again, for a key that migrates again before it was loaded.</summary>
    /// <returns>Null if there is no lease, or it has expired.</returns>
    public LeftKey? PassOn(TimeSpan now)
    {
        var elapsed = now - At;
        return LeaseAt(now) is not { } lease ? null : Left with
        {
            Lease = lease,
            HeldFor = Left.HeldFor + elapsed,
            ConfirmWithin = Left.ConfirmWithin - elapsed,
            OtherReadersFor = Later(Left.OtherReadersFor - elapsed, TimeSpan.Zero),
            Readers = [.. Left.Readers.Select(reader => reader with
            {
                HeldFor = reader.HeldFor + elapsed,
                Left = reader.Left - elapsed,
                ConfirmWithin = reader.ConfirmWithin - elapsed,
            })],
        };
    }

    /// <summary>Adds the exported holders to the adopted lease.</summary>
    /// <param name="withHolds">Whether the holds of an exclusive lease are taken as they were exported.</param>
    public void Complete(RestoredLease adopted, ref Lease lease, ref Holders holders, bool withHolds)
    {
        var exported = Left.Lease!;
        if (!Left.IsRecovered)
        {
            lease.On(LeaseEvent.HandedOver);
        }

        if (!Left.MayLackHolders)
        {
            lease.On(LeaseEvent.AllHoldersMigrated);
        }

        lease.GrantedAt = At - Left.HeldFor;
        lease.PromisedUntil = LeaseUntil > lease.FoundUntil ? LeaseUntil : null;
        if (holders.Only is { } only)
        {
            Complete(ref lease, only, exported, withHolds);
            return;
        }

        if (lease.KnowsAllHolders)
        {
            CompleteLoaded(ref holders);
        }
        else
        {
            MergeWithLoaded(lease, ref holders, hasJournal: adopted.Journal is not null);
        }
    }

    public void MarkDoneHolds(Holder? holder)
    {
        foreach (var done in Left.DoneHolds ?? [])
        {
            holder?.MarkDone(done);
        }
    }

    /// <summary>Whether the token of a stored lease shows that it ended before the exported one began. It does not for
    /// the read lock of an upgrade that may have been undone.</summary>
    private bool HasEndedBefore(RestoredLease found, RestoredLease exported) =>
        !Left.IsRecovered && found.Token < exported.Token
        && (!exported.IsUpgradeOf(found.Lease) || Left is { MayLackHolders: false, Readers.Count: 0 });

    /// <summary>An exported time includes the drift margin and the duration of the migration, so a stored one is always
    /// a little shorter.</summary>
    private static bool IsShort(TimeSpan stored, TimeSpan exported) => stored < exported * 9 / 10;

    private bool LacksRenewal(RestoredLease found, TimeSpan now) =>
        LeaseAt(now) is { } exported && IsShort(found.Left, exported.Left);

    private bool LacksHold(RestoredLease found) =>
        ScopeJournal.Read(found) is { } journal && !Left.Holds.All(journal.ContainsKey);

    /// <summary>Adds the details that the journal lacks to the loaded holders. The journal has the whole TTL of an
    /// unconfirmed grant, but that grant must still expire with its confirm window.</summary>
    private void CompleteLoaded(ref Holders holders)
    {
        foreach (var each in Left.Readers)
        {
            if (holders.Find(each.Lease) is not { } holder)
            {
                continue;
            }

            holder.TraceId = each.TraceId;
            holder.Silo = each.HolderSilo;
            if (each.ConfirmWithin is { } window)
            {
                holder.Grant.AwaitConfirmation(At + window);
                holders.NoteDue(holder.Deadline);
            }
        }
    }

    /// <summary>Combines the exported holders with those of a missing or incomplete journal. The exporter may only have
    /// loaded the lease, whose owner has gone on serving holders.</summary>
    private void MergeWithLoaded(in Lease lease, ref Holders holders, bool hasJournal)
    {
        // If the lease lasts longer than the exporter knew, a third activation extended it for its own holders.
        var exportedLeft = Left.Lease!.Left;
        var isExtended = lease.Deadline > At + exportedLeft + Drift.Of(exportedLeft);
        var unknownUntil = Later(
            isExtended ? lease.Deadline : At + Left.OtherReadersFor,
            hasJournal && Left.MayLackHolders ? holders.Unknown!.Deadline : LongAgo);
        var recorded = holders.Known.ToDictionary(static holder => holder.Lease);
        var loaded = holders;
        holders.Begin(holders.Mode, holders.Permits.Reserved);
        holders.Limits.Current = Left.Limit;
        holders.Permits.Inherit(Math.Max(loaded.Permits.Inherited, Left.Permits));
        if (unknownUntil > At)
        {
            holders.ExpectUnknown(lease, Earlier(lease.Deadline, unknownUntil));
            holders.LacksOnlyReaders = loaded.LacksOnlyReaders && Left.LacksOnlyReaders;
        }

        foreach (var each in Left.Readers)
        {
            recorded.Remove(each.Lease, out var record);
            holders.Add(HolderOf(each, Earlier(lease.Deadline, Later(At + each.Left, record?.Deadline ?? LongAgo))));
        }

        foreach (var holder in recorded.Values)
        {
            if (holders.Find(holder.Request) is not null)
            {
                // Two activations have granted the request, which can name only one of the holders.
                holder.SetHolds(default(RequestId));
            }

            holders.Add(holder);
        }
    }

    private Holder HolderOf(LeftReader reader, TimeSpan validUntil)
    {
        var holder = new Holder
        {
            Lease = reader.Lease,
            Token = reader.Token,
            Name = reader.Holder,
            TraceId = reader.TraceId,
            Silo = reader.HolderSilo,
            Scope = reader.ReentrancyScope,
            GrantedAt = At - reader.HeldFor,
            Grant = GrantState.ValidUntil(validUntil),
            RecordedUntil = validUntil,
            MixesLimits = reader.MixesLimits,
        };
        if (reader.ConfirmWithin is { } window)
        {
            holder.Grant.AwaitConfirmation(At + window);
        }

        holder.SetHolds(reader.Request);
        if (reader.IsDone)
        {
            holder.MarkDone(reader.Request);
        }

        return holder;
    }

    private static LeftReader Of(Holder holder, TimeSpan now) => new()
    {
        Lease = holder.Lease,
        Token = holder.Token,
        Request = holder.Request,
        Holder = holder.Name,
        ReentrancyScope = holder.Scope,
        HeldFor = now - holder.GrantedAt,
        Left = holder.Grant.FullDeadline - now,
        ConfirmWithin = holder.Grant.IsProvisional ? holder.Deadline - now : null,
        HasShortRecord = holder.Grant.HasShortRecord,
        IsDone = holder.IsDone,
        MixesLimits = holder.MixesLimits,
        TraceId = holder.TraceId,
        HolderSilo = holder.Silo,
    };

    private void Complete(ref Lease lease, Holder holder, RestoredLease exported, bool withHolds)
    {
        holder.GrantedAt = lease.GrantedAt;
        holder.TraceId = Left.TraceId;
        holder.Silo = Left.HolderSilo;
        if (withHolds && Left.Holds.Count > 0)
        {
            holder.MayHaveMoreRequests = false;
            holder.SetHolds([.. Left.Holds]);
            lease.Request = holder.Request;
        }

        if (Left.ConfirmWithin is { } window)
        {
            // If a third activation had received the confirmation, the store would have more time and a later epoch.
            lease.Epoch = Epoch.Of(exported);
            lease.Deadline = Earlier(lease.Deadline, At + exported.Left);
            holder.Grant = GrantState.ValidUntil(lease.Deadline);
            holder.Grant.AwaitConfirmation(At + window);
        }
    }
}

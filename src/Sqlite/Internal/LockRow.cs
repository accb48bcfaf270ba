using System.Text.Json.Serialization;
using LockActors.Actors;
using LockActors.Engine;

namespace LockActors.Sqlite;

/// <summary>The row of one lock in the lease file, and the rules by which it changes. It does no I/O.</summary>
/// <remarks>The file contains the names of its properties and of those of its parts, so they must not change.</remarks>
internal sealed class LockRow
{
    private const int MaxQueueLength = 1024;

    /// <summary>The fencing counter, which has its own column.</summary>
    [JsonIgnore]
    public long Fence { get; set; }

    /// <summary>Whether the row must be written.</summary>
    [JsonIgnore]
    public bool IsChanged { get; set; }

    /// <summary>The <see cref="JournalVersions"/> before any change.</summary>
    [JsonIgnore]
    internal (LeaseId Lease, long Version)[] JournalsAsRead { get; set; } = [];

    /// <summary>The journal that must be written with the row, if any.</summary>
    [JsonIgnore]
    internal HolderJournal? NewJournal { get; private set; }

    /// <summary>The address of a process that must be asked to return its cached lease, if any.</summary>
    [JsonIgnore]
    internal ushort? NewRecall { get; private set; }

    /// <summary>The first token of the leases.</summary>
    public long Token { get; set; }

    /// <summary>The <see cref="StoredLimit"/> of a semaphore; otherwise 0.</summary>
    public int Limit { get; set; }

    /// <summary>One lease, or one for each lock service that shares the lock.</summary>
    public List<StoredLease> Leases { get; set; } = [];

    /// <summary>The wait queue: the waiting processes, in the order of their oldest waiters. The property's name is
    /// part of the stored format.</summary>
    public List<WaitingProcess> Line { get; set; } = [];

    [JsonIgnore]
    public bool IsFree => Leases.Count == 0 && Line.Count == 0;

    private long Epoch => Fence - Token + 1;

    /// <summary>The leases whose holders are recorded, with the version of each journal.</summary>
    public (LeaseId Lease, long Version)[] JournalVersions() =>
        [.. Leases.Select(static each => (each.Lease, each.JournalVersion)).Where(each => each.JournalVersion > 0)];

    public void Expire(TimeSpan now) => IsChanged |=
        Leases.RemoveAll(lease => lease.Term.Left(now) <= TimeSpan.Zero)
        + Line.RemoveAll(waiting => waiting.Term.Left(now) <= TimeSpan.Zero) > 0;

    /// <summary>Moves the intervals of another boot to this one's clock, and drops its waiters.</summary>
    /// <param name="isOtherBoot">Whether all terms are of another boot. Otherwise only those in the future are.</param>
    /// <param name="wall">The wall clock, in microseconds since 1970.</param>
    /// <returns>Whether the row changed.</returns>
    public bool CarryOver(bool isOtherBoot, TimeSpan now, long wall)
    {
        var carried = Leases.FindAll(lease => isOtherBoot || lease.Term.From > now);
        carried.ForEach(lease => lease.Term = lease.Term.CarriedOver(now, wall));
        return carried.Count + Line.RemoveAll(waiting => isOtherBoot || waiting.Term.From > now) > 0;
    }

    public StoredState Describe(TimeSpan now) => Leases is not [var first, ..] ? new(true, null, new(Fence))
        : new(true, first.Describe(Token, first.Lease.IsOfGroup ? 1 : (int)Epoch, now), new(Fence))
        {
            Readers = [.. Leases.Select(static each => each.Lease).Where(static lease => lease.IsOfGroup)],
            Shares = [.. Leases.Select(each => (each.Lease, each.Term.Left(now), each.Permits))],
        };

    /// <summary>Writes a lease if it is compatible with the other leases, and no other process has waited
    /// longer.</summary>
    public StoreReply Place(StoreEffect effect, Guid process, TimeSpan now)
    {
        var lease = effect.Lease;
        var isUpgrade = effect.Old.IsOfGroup && effect.Lease.IsIn(effect.Old);
        var old = FindAsLeft(effect.Old, effect, now);
        var again = lease.IsOfGroup || Epoch == effect.TokenBlock ? Find(lease) : null;
        var others = Leases.FindAll(each => each != old && each != again);
        var joins = others is [{ Lease: var other }, ..]
            && lease.IsOfGroup && other.IsOfGroup && lease.IsOfSemaphore == other.IsOfSemaphore;
        if (joins && effect.Journal is not null && others.Find(each => each.Lease.Service == lease.Service) is { } own)
        {
            // A lock service has one shared lease, so that the next activation finds all of its holders.
            return Held(own.Term.Left(now), new(lease.Service));
        }

        if (joins && others.Find(each => each.Lease.IsSameGroup(lease)) is { } renamed)
        {
            // One of the two writes has failed, and its lease has got a new id.
            return Held(renamed.Term.Left(now));
        }

        if (joins && new StoredLimit(Limit, others.Exists(static each => !each.MixesLimits)).Refuses(effect))
        {
            return new(StoreOutcome.Refused, StoreRefusal.OtherLimit(Limit));
        }

        var taken = others.Sum(static each => each.Permits);
        var supply = new PermitSupply(effect.Limit, again?.Permits ?? 0, taken, others.Count + 1, OthersWait(process));
        var permits = lease.IsOfSemaphore ? supply.QuotaFor(effect) : 0;
        var fits = others.Count == 0 || (joins && (permits > 0 || !lease.IsOfSemaphore));
        var isNext = again is not null || (isUpgrade ? old is not null
            : !Line.Exists(each => each.Process != process && each.Since < now - effect.WaitedFor.GetValueOrDefault()));
        if (!fits || !isNext)
        {
            IsChanged |= !isUpgrade && old is not null && Leases.Remove(old);
            return others is [var holder, ..]
                ? Held(others.Max(each => each.Term.Left(now)), RecallIfCached(holder.Lease))
                : Held(StoreWaitQueue.MaxPollInterval);
        }

        if (!joins && effect.Token.Value <= Fence)
        {
            return StoreReply.Refused(StoreRefusalKind.FenceTooLow, fence: new(Fence));
        }

        Leave(process);
        Leases = [.. others, StoredLease.Of(effect, permits, now)];
        IsChanged = true;
        Token = joins ? Token : effect.Token.Value;
        Limit = joins && effect.MixesLimits ? Limit : effect.Limit;
        if (!joins)
        {
            Fence = effect.Fence.Value;
        }
        else if (lease.IsOfSemaphore)
        {
            var first = Math.Max(Fence + 1, effect.Token.Value);
            Fence = first - 1 + effect.CountServedBy(permits);
            effect = effect with { Journal = WithTokensRaised(effect.Journal, first - effect.Token.Value) };
        }

        NewJournal = JournalFor(effect, permits);
        return joins || lease.IsOfSemaphore
            ? StoreReply.Done with { Joined = new(joins ? Token : 0), Permits = permits, Fence = new(Fence) }
            : StoreReply.Done;
    }

    public StoreReply Extend(in StoreEffect effect, Guid process, TimeSpan now)
    {
        var own = Find(effect.Lease) ?? Find(effect.Old);
        if (own is not null && effect.IsOfAnotherProcess)
        {
            RecallIfCached(own.Lease);
        }

        if (own is null || effect is { Ttl.Ticks: 0, WritesOnlyJournal: false })
        {
            return own is null ? Missing(now) : StoreReply.Done;
        }

        var left = own.Term.Left(now);
        var isRenamed = own.Lease != effect.Lease;
        if ((isRenamed && left > effect.OldLeftAtMost) || (effect.OldEpoch != 0 && effect.OldEpoch != Epoch)
            || effect.PredatesRewrite(Token) || effect.Journal?.IsOvertakenBy(own.Lease, own.JournalVersion) == true)
        {
            return Held(left);
        }

        if (effect.WritesOnlyJournal)
        {
            own.JournalVersion = effect.Journal!.Version;
            NewJournal = effect.Journal;
            IsChanged = true;
            return StoreReply.Done;
        }

        if (isRenamed && Leases.Count == 1 && Fence > effect.Fence.Value)
        {
            return StoreReply.Refused(StoreRefusalKind.FenceTooLow, fence: new(Fence));
        }

        var taken = Leases.Sum(static each => each.Permits) - own.Permits;
        var isFixedByOthers = Leases.Exists(each => each != own && !each.MixesLimits);
        var limit = new StoredLimit(Limit, isFixedByOthers, own.MixesLimits).After(effect);
        var supply = new PermitSupply(limit.For(effect), own.Permits, taken, Leases.Count, OthersWait(process));
        Limit = limit.Value;
        own.MixesLimits = limit.Mixes;
        own.Permits = supply.QuotaFor(effect) is > 0 and var quota ? quota : own.Permits;
        own.Id = effect.Lease.ToBits();
        own.Term = new(now, left > effect.Ttl && !(isRenamed && effect.Shortens) ? left : effect.Ttl);
        own.Holder = effect.Holder.IsNone ? own.Holder : effect.Holder.Value;
        own.JournalVersion = effect.Journal?.Version ?? 0;
        own.IsReentered |= effect.IsReentered;
        Token = isRenamed && Leases.Count == 1 ? effect.Token.Value : Token;
        Fence = Math.Max(Fence, effect.Fence.Value) + effect.MoreTokens;
        NewJournal = JournalFor(effect, own.Permits);
        IsChanged = true;
        var mustReturn = supply.OthersWait || supply.IsExceededBy(own.Permits);
        return StoreReply.Done with { OthersWait = mustReturn, Permits = own.Permits, Fence = new(Fence) };
    }

    public StoreReply Remove(in StoreEffect effect, Guid process, TimeSpan now)
    {
        if (FindAsLeft(effect.Lease, effect, now) is not { } own)
        {
            return Missing(now);
        }

        if (effect.IsRevoke)
        {
            // The recall stops a client that has cached the lease from giving it to further holders.
            RecallIfCached(own.Lease);
        }

        Fence += effect.MustRaiseFenceIn(Epoch) ? 1 : 0;
        Leases = effect.WithOthers ? [] : Leases.FindAll(each => each != own);
        IsChanged = true;
        return Done(process);
    }

    /// <summary>Enters the wait queue, or renews the entry, which lasts for three poll intervals.</summary>
    public void Enter(Guid process, TimeSpan waited, TimeSpan now)
    {
        Leave(process);
        if (Line.Count < MaxQueueLength)
        {
            var position = Line.FindLastIndex(each => each.Since <= now - waited) + 1;
            Line.Insert(position, new(process, now - waited, new(now, 3 * StoreWaitQueue.MaxPollInterval)));
            IsChanged = true;
        }
    }

    public void Leave(Guid process) => IsChanged |= Line.RemoveAll(each => each.Process == process) > 0;

    public StoredLease? Find(LeaseId lease) => Leases.Find(each => each.Lease == lease);

    /// <summary>Corrects the journal of a new lease that gets higher tokens than it proposed. After a crash, its holder
    /// would otherwise get a token of another lock service.</summary>
    private static HolderJournal? WithTokensRaised(HolderJournal? journal, long by)
    {
        if (journal is null || by == 0)
        {
            return journal;
        }

        var holders = JournalFormat.ReadHolders(journal.Latest)!
            .Select(holder => holder with { Token = new(holder.Token.Value + by) });
        return new(null, JournalFormat.Write([.. holders], [], journal.Commit), journal.Commit);
    }

    /// <summary>Finds a lease, unless another activation has extended or claimed it.</summary>
    private StoredLease? FindAsLeft(LeaseId lease, in StoreEffect effect, TimeSpan now) =>
        Find(lease) is { } found && found.Term.Left(now) <= effect.OldLeftAtMost
        && (effect.OldEpoch == 0 || effect.OldEpoch == Epoch) ? found : null;

    /// <summary>The journal of a write that has set the fencing counter, and reserved some permits.</summary>
    private HolderJournal? JournalFor(in StoreEffect effect, int permits) =>
        new StoreAllocation(default, new(Fence), permits).HasRecorded(effect) ? effect.Batch!.Journal : effect.Journal;

    /// <returns>The tag of the lease if it was recalled; otherwise the default value.</returns>
    private CacheTag RecallIfCached(LeaseId lease)
    {
        if (!lease.Tag.MayBeIdle)
        {
            return default;
        }

        NewRecall = lease.Tag.Address;
        IsChanged = true;
        return lease.Tag;
    }

    private bool OthersWait(Guid process) => Line.Exists(each => each.Process != process);

    private StoreReply Done(Guid process) => StoreReply.Done with { OthersWait = OthersWait(process) };

    private StoreReply Missing(TimeSpan now) => Leases is [var other, ..]
        ? Held(other.Term.Left(now))
        : StoreReply.Refused(StoreRefusalKind.Absent, fence: new(Fence));

    private StoreReply Held(TimeSpan left, CacheTag tag = default) =>
        new(StoreOutcome.Refused, new(StoreRefusalKind.HeldByOther, left, new(Fence)) { Tag = tag });

    /// <summary>An entry of the wait queue.</summary>
    /// <param name="Process">The id of the waiting process.</param>
    /// <param name="Since">When its oldest waiter asked.</param>
    /// <param name="Term">How long the entry lasts.</param>
    internal readonly record struct WaitingProcess(Guid Process, TimeSpan Since, MonotonicInterval Term);
}

[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingDefault,
    RespectNullableAnnotations = true)]
[JsonSerializable(typeof(LockRow))]
internal sealed partial class RowJson : JsonSerializerContext;

using static LockActors.Redis.MasterResultCode;
using static LockActors.Redis.Scripts.VerbArgument;
using static LockActors.Redis.Scripts.VerbKeys;

namespace LockActors.Redis.Scripts;

/// <summary>The operations of the lease script. The Lua function of each states what it guarantees, and
/// <c>dispatch.lua</c> chooses that function.</summary>
internal static class LeaseVerbs
{
    private static readonly VerbArgument[] Extension =
        [Lease, Ttl, Last, Text, Retention, More, Longest, IfMissing, Old, IsReclaim, IsGranted, Former, MostLeft];

    /// <summary>Writes a lease, or replaces an old one.</summary>
    public static readonly LeaseVerb Place = new(
        "PLACE", 'P', LockAndFence, [Lease, Ttl, First, Last, Text, Retention, Old, OldLeft, OldEpoch, Mark, Short])
    {
        Name = nameof(Place),
        Answers = [Done, HeldByOther, FenceTooLow, NoVote],
        IsVote = true,
        Places = true,
        EndedLease = Old,
        EndedEpoch = OldEpoch,
    };

    /// <summary>Like <see cref="Place"/> with half of the arguments, if no lease is replaced and the fencing counter
    /// does not expire early.</summary>
    public static readonly LeaseVerb PlaceNew = new(
        "PLACE_NEW", 'F', LockAndFence, [Lease, Ttl, First, Text, Retention, Mark])
    {
        Name = nameof(Place),
        Answers = Place.Answers,
        IsVote = true,
        Places = true,
    };

    /// <summary>Extends a lease, or checks that it exists.</summary>
    public static readonly LeaseVerb Extend = new("EXTEND", 'E', LockAndFence, [.. Extension, Epoch])
    {
        Name = nameof(Extend),
        Answers = [.. Place.Answers, Absent, PlacedAgain, MayBeEvicted, JournalBehind, Uncounted, Missing],
        IsVote = true,
        Extends = true,
        RunsWhenFull = true,
    };

    /// <summary>Extends a shared lease, and reports whether other processes are waiting.</summary>
    public static readonly LeaseVerb ExtendShared = new(
        "EXTEND_SHARED",
        'K',
        LockFenceAndWaitQueue,
        [.. Extension, Ticket, Channel, Limit, Quotas, InUse, Shortens, HoldersLimit])
    {
        Name = nameof(ExtendShared),
        Answers = [.. Extend.Answers, OthersWait, HasPermits],
        IsVote = true,
        Extends = true,
        RunsWhenFull = true,
    };

    /// <summary>Removes a lease.</summary>
    public static readonly LeaseVerb Remove = new("REMOVE", 'R', LockAndFence, [Lease, MostLeft, Last, Epoch])
    {
        Name = nameof(Remove),
        Answers = [Done, HeldByOther, Absent],
        EndedLease = Lease,
        EndedEpoch = Epoch,
    };

    /// <summary>Removes a key that lasts longer than any lease can.</summary>
    public static readonly LeaseVerb RemoveOverlong = new("REMOVE_OVERLONG", 'O', LockAndFence, [Longest, Seen])
    {
        Name = nameof(RemoveOverlong),
        Answers = Remove.Answers,
    };

    /// <summary>Reads the state of a lock. See <see cref="MasterState.Of"/>.</summary>
    public static readonly LeaseVerb Load = new("LOAD", 'L', LockAndFence, [])
    {
        Name = nameof(Load),
        Answers = [],
    };

    /// <summary>Writes a lease, or joins shared ones, if no other process has waited longer. Otherwise it enters the
    /// wait queue.</summary>
    public static readonly LeaseVerb Queue = new(
        "QUEUE", 'Q', LockFenceAndWaitQueue, [Limit, Quotas, Ticket, Waited, Channel, .. Place.Arguments])
    {
        Name = nameof(Queue),
        Answers = [.. Place.Answers, Joined, HasPermits, OtherLimit],
        IsVote = true,
        Places = true,
        EndedLease = Old,
        EndedEpoch = OldEpoch,
    };

    /// <summary>Checks that another process's lease exists, and enters the wait queue.</summary>
    public static readonly LeaseVerb Await = new(
        "AWAIT", 'V', LockFenceAndWaitQueue, [.. Extension, Ticket, Waited])
    {
        Name = nameof(Await),
        Answers = Extend.Answers,
        IsVote = true,
    };

    /// <summary>Leaves the wait queue.</summary>
    public static readonly LeaseVerb Leave = new("LEAVE", 'X', LockAndWaitQueue, [Ticket, Channel])
    {
        Name = nameof(Leave),
        Answers = [Done],
        RunsWhenFull = true,
    };

    /// <summary>Removes a lease, and reserves the lock for the first waiting process unless other leases share
    /// it.</summary>
    public static readonly LeaseVerb PassOn = new("PASS_ON", 'N', LockAndWaitQueue, [Lease, MostLeft, Channel])
    {
        Name = nameof(PassOn),
        Answers = [.. Remove.Answers, OthersWait],
        RunsWhenFull = true,
        EndedLease = Lease,
    };

    /// <summary>Like <see cref="PassOn"/>, for a lease that another instance may count as held.</summary>
    public static readonly LeaseVerb Release = new(
        "RELEASE", 'M', LockFenceAndWaitQueue, [Lease, Unshared, Channel, Epoch, MostLeft])
    {
        Name = nameof(PassOn),
        Answers = PassOn.Answers,
        RunsWhenFull = true,
        EndedLease = Lease,
        EndedEpoch = Epoch,
    };

    /// <summary>Removes a lease and all that share its lock, so that no holder can restore it.</summary>
    public static readonly LeaseVerb Revoke = new(
        "REVOKE", 'Z', LockFenceAndWaitQueue, [Lease, First, Retention, Channel])
    {
        Name = nameof(Revoke),
        Answers = PassOn.Answers,
        RunsWhenFull = true,
        EndedLease = Lease,
    };

    /// <summary>Notes that a process wants a lock of a quorum, or reads whether another one does.</summary>
    public static readonly LeaseVerb Demand = new("DEMAND", 'D', LockAndFence, [Process, Ttl])
    {
        Name = nameof(Demand),
        Answers = [Done, OthersWait],
    };

    /// <summary>Copies a lease to a master of a quorum that has missed or refused it.</summary>
    public static readonly LeaseVerb Repair = new(
        "REPAIR",
        'C',
        LockAndFence,
        [Lease, Ttl, Record, Retention, Seen, SeenFence, Journal, VerbArgument.Version, Early])
    {
        Name = nameof(Repair),
        Answers = [Done, HeldByOther],
        IsVote = true,
    };

    /// <summary>Asks the process that caches a lease to return it. It declares no wait queue, whose key an ACL for a
    /// quorum may forbid.</summary>
    public static readonly LeaseVerb Recall = new("RECALL", 'W', LockAndFence, [Channel, Address, Key])
    {
        Name = nameof(Recall),
        Answers = [Done],
    };

    public static readonly LeaseVerb[] All =
    [
        Place, PlaceNew, Extend, ExtendShared, Remove, RemoveOverlong, Load, Queue, Await, Leave, PassOn, Release,
        Revoke, Demand, Repair, Recall,
    ];
}

namespace LockActors.Redis.Scripts;

/// <summary>The operations of the lease script. The Lua function of each states what it guarantees, and
/// <c>dispatch.lua</c> maps the letters to those functions.</summary>
internal static class LeaseVerbs
{
    /// <summary>Writes a lease, or replaces an old one.</summary>
    public static readonly LeaseVerb Place = new(
        nameof(Place),
        'P',
        IsVote: true,
        MasterResultCode.Done,
        MasterResultCode.HeldByOther,
        MasterResultCode.FenceTooLow,
        MasterResultCode.NoVote);

    /// <summary>Like <see cref="Place"/> with half of the arguments, if no lease is replaced and the fencing counter
    /// does not expire early.</summary>
    public static readonly LeaseVerb PlaceNew = Place with { Letter = 'F' };

    /// <summary>Extends a lease, or checks that it exists.</summary>
    public static readonly LeaseVerb Extend = new(
        nameof(Extend),
        'E',
        IsVote: true,
        [
            .. Place.Answers, MasterResultCode.Absent, MasterResultCode.PlacedAgain, MasterResultCode.MayBeEvicted,
            MasterResultCode.JournalBehind, MasterResultCode.Uncounted,
        ]);

    /// <summary>Extends a shared lease, and reports whether other processes are waiting.</summary>
    public static readonly LeaseVerb ExtendShared = new(
        nameof(ExtendShared),
        'K',
        IsVote: true,
        [.. Extend.Answers, MasterResultCode.OthersWait, MasterResultCode.HasPermits]);

    /// <summary>Removes a lease.</summary>
    public static readonly LeaseVerb Remove = new(
        nameof(Remove),
        'R',
        IsVote: false,
        MasterResultCode.Done,
        MasterResultCode.HeldByOther,
        MasterResultCode.Absent);

    /// <summary>Removes a key that lasts longer than any lease can.</summary>
    public static readonly LeaseVerb RemoveOverlong = new(nameof(RemoveOverlong), 'O', IsVote: false, Remove.Answers);

    /// <summary>Reads the state of a lock. See <see cref="MasterState.Of"/>.</summary>
    public static readonly LeaseVerb Load = new(nameof(Load), 'L', IsVote: false);

    /// <summary>Writes a lease, or joins shared ones, if no other process has waited longer. Otherwise it enters the
    /// wait queue.</summary>
    public static readonly LeaseVerb Queue = new(
        nameof(Queue),
        'Q',
        IsVote: true,
        [.. Place.Answers, MasterResultCode.Joined, MasterResultCode.HasPermits, MasterResultCode.OtherLimit]);

    /// <summary>Checks that another process's lease exists, and enters the wait queue.</summary>
    public static readonly LeaseVerb Await = new(nameof(Await), 'V', IsVote: true, Extend.Answers);

    /// <summary>Leaves the wait queue.</summary>
    public static readonly LeaseVerb Leave = new(nameof(Leave), 'X', IsVote: false, MasterResultCode.Done);

    /// <summary>Removes a lease, and reserves the lock for the first waiting process unless other leases share
    /// it.</summary>
    public static readonly LeaseVerb PassOn = new(
        nameof(PassOn), 'N', IsVote: false, [.. Remove.Answers, MasterResultCode.OthersWait]);

    /// <summary>Like <see cref="PassOn"/>, for a lease that another instance may count as held.</summary>
    public static readonly LeaseVerb Release = PassOn with { Letter = 'M' };

    /// <summary>Removes a lease and all that share its lock, so that no holder can restore it.</summary>
    public static readonly LeaseVerb Revoke = PassOn with { Name = nameof(Revoke), Letter = 'Z' };

    /// <summary>Notes that a process wants a lock of a quorum, or reads whether another one does.</summary>
    public static readonly LeaseVerb Demand = new(
        nameof(Demand), 'D', IsVote: false, MasterResultCode.Done, MasterResultCode.OthersWait);

    /// <summary>Copies a lease to a master of a quorum that has missed or refused it.</summary>
    public static readonly LeaseVerb Repair = new(
        nameof(Repair), 'C', IsVote: true, MasterResultCode.Done, MasterResultCode.HeldByOther);

    /// <summary>Asks the process that caches a lease to return it.</summary>
    public static readonly LeaseVerb Recall = new(nameof(Recall), 'W', IsVote: false, MasterResultCode.Done);
}

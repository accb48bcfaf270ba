namespace LockActors.Models.CatchUp;

/// <summary>What may happen in a search, besides the grant and the renewals of lease X, write-behind, one restart and
/// one copier. All features together have too many states, so each search combines a few.</summary>
[Flags]
public enum Features
{
    None = 0,

    /// <summary>Time passes, and leases expire.</summary>
    Clock = 1 << 0,

    /// <summary>A master may vote without a copy once it has been up for <c>MaxTtl</c>. It needs the clock.</summary>
    MaxTtl = 1 << 1,

    /// <summary>A second client asks for lease Y, with a token below that of X.</summary>
    LowerRival = 1 << 2,

    /// <summary>A second client asks for lease Y, with a token above that of X.</summary>
    HigherRival = 1 << 3,

    /// <summary>The holder of X hands the lock off to Y.</summary>
    HandOff = 1 << 4,

    Release = 1 << 5,

    Revoke = 1 << 6,

    /// <summary>X is a shared lease that gets a new name. Its former owner then releases the old name.</summary>
    Rename = 1 << 7,

    /// <summary>X is a shared lease whose holder journal gets a new version.</summary>
    Journal = 1 << 8,

    /// <summary>A master may restart with all of its data, or from an old snapshot, instead of empty.</summary>
    Persistence = 1 << 9,

    SecondRestart = 1 << 10,

    SecondCopier = 1 << 11,

    /// <summary>No master restarts, which leaves room for more of the other features.</summary>
    NoRestart = 1 << 12,

    /// <summary>X is a shared lease. After its holders have left, another lock service finds it, and admits a new
    /// holder by extending it under a new name.</summary>
    Join = 1 << 13,

    /// <summary>The extension that writes a new journal also adds a token to X. It needs the journal.</summary>
    MoreTokens = 1 << 14,

    /// <summary>The client of Y withdraws its votes or releases Y, which leaves its fencing counters behind.</summary>
    Withdrawal = 1 << 15,

    /// <summary>A process writes X to a voter that has missed or refused it.</summary>
    Repair = 1 << 16,

    /// <summary>A master may be replaced by an empty spare that has been up for <c>MaxTtl</c>.</summary>
    Replacement = 1 << 17,

    /// <summary>Another application writes and deletes a value of its own under the key, on master 0.</summary>
    ForeignValue = 1 << 18,

    /// <summary>An ended lease may return, so that the search goes on to check the other promises.</summary>
    Revival = 1 << 19,
}

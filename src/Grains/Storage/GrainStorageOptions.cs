using System.ComponentModel;

namespace LockActors.Grains;

/// <summary>Options for storing leases in an Orleans grain storage.</summary>
public sealed record GrainStorageOptions
{
    /// <summary>The timeout of one storage call, after which its outcome counts as unknown. Default: 3 s; range: 50 ms
    /// to 30 s.</summary>
    public TimeSpan CallTimeout { get; init; } = TimeSpan.FromSeconds(3);

    /// <summary>Obsolete. It is accepted and ignored. Default: zero; range: 0 to 1 s.</summary>
    [EditorBrowsable(EditorBrowsableState.Never)]
    public TimeSpan Linger { get; init; }

    /// <summary>Whether the storage accepts only the first of several concurrent inserts of a row. If it is false and
    /// versions are numbers, a new row is written twice, and the second write decides. Default: false, because the
    /// PostgreSQL table of Orleans has no unique index.</summary>
    public bool InsertsAreExclusive { get; init; }

    /// <summary>Validates these options.</summary>
    /// <exception cref="ArgumentOutOfRangeException">An option is out of range. The message names the option and its
    /// range.</exception>
    public void Validate()
    {
        OptionRanges.Require(
            CallTimeout, TimeSpan.FromMilliseconds(50), TimeSpan.FromSeconds(30), nameof(CallTimeout));
        OptionRanges.Require(Linger, TimeSpan.Zero, TimeSpan.FromSeconds(1), nameof(Linger));
    }
}

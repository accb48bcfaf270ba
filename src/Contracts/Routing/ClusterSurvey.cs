namespace LockActors.Contracts;

/// <summary>What one silo has found out about the other silos.</summary>
[GenerateSerializer, Immutable]
[Alias("LockActors.ClusterSurvey")]
internal sealed record ClusterSurvey
{
    /// <summary>The silos that do not answer, or whose part of the grain directory is blocked after a crash.</summary>
    [Id(0)]
    public SiloAddress[] Silent { get; init; } = [];

    /// <summary>The silos that answer, but do not reach the lease store although another silo does.</summary>
    [Id(1)]
    public SiloAddress[] CutOff { get; init; } = [];

    /// <summary>Why no key may be served without its grain; null if it may.</summary>
    [Id(2)]
    public string? WhyNoStandbys { get; init; }

    /// <summary>Whether calls may be relayed. A client's own manifest can be a minute old.</summary>
    [Id(3)]
    public bool CanRelay { get; init; }

    /// <summary>Whether some keys need their standbys, and may have them.</summary>
    public bool UsesStandbys => Silent.Length + CutOff.Length > 0 && WhyNoStandbys is null;

    public bool IsSameAs(ClusterSurvey other) =>
        Silent.SequenceEqual(other.Silent) && CutOff.SequenceEqual(other.CutOff) && UsesStandbys == other.UsesStandbys;
}

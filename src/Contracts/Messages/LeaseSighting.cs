namespace LockActors.Contracts;

/// <summary>Which masters of a silo's store have a certain lease. A store without a quorum counts as one master, and
/// a master that did not answer has neither count.</summary>
[GenerateSerializer, Immutable]
[Alias("LockActors.LeaseSighting")]
internal sealed record LeaseSighting(
    [property: Id(0)] int Masters, [property: Id(1)] int With, [property: Id(2)] int Without);

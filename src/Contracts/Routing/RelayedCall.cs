using Orleans.Serialization.Invocation;

namespace LockActors.Contracts;

/// <summary>A grain call that a silo makes for another process.</summary>
/// <param name="Target">A lock's grain or standby, or a silo's standby service.</param>
/// <param name="Request">The <see cref="IInvokable"/> with the method and its arguments.</param>
[GenerateSerializer, Immutable]
[Alias("LockActors.RelayedCall")]
internal sealed record RelayedCall([property: Id(0)] GrainId Target, [property: Id(1)] object Request)
{
    /// <summary>The request context entry with the original caller, which the target's call filters see.</summary>
    public const string SourceEntry = "lockactors.source";

    /// <summary>The silo that makes the call; null for the one that gets this message.</summary>
    [Id(2)]
    public SiloAddress? Silo { get; init; }
}

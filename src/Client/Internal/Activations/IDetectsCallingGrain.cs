namespace LockActors.Client;

/// <summary>A lock service that can detect whether its caller runs inside a grain.</summary>
internal interface IDetectsCallingGrain
{
    /// <summary>The activation on whose scheduler the calling thread runs; null outside a grain.</summary>
    GrainLockOwner? CurrentActivation { get; }
}

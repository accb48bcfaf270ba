namespace LockActors.Client;

/// <summary>A lock service that can detect whether its caller runs inside a grain, and in which request context.
/// </summary>
internal interface IDetectsCallingGrain
{
    /// <summary>The activation on whose scheduler the calling thread runs; null outside a grain.</summary>
    GrainLockOwner? CurrentActivation { get; }

    /// <summary>Captures the caller's context, for the calls that the client later makes on its behalf.</summary>
    ICallerContext? CaptureContext();
}

namespace LockActors.Redis.Scripts;

/// <summary>The Redis keys of a <see cref="LeaseVerb"/>, in their order.</summary>
internal enum VerbKeys
{
    LockAndFence,
    LockAndWaitQueue,
    LockFenceAndWaitQueue,
}

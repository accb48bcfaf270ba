namespace LockActors.Client.Orleans;

/// <summary>A lock grain for unit tests. It is no grain reference, so it supplies what the extension methods would
/// otherwise get from Orleans.</summary>
internal interface IFakeLockGrain
{
    LockKey Key { get; }

    ILockClient Client { get; }
}

namespace LockActors.UpgradeClient;

/// <summary>The lock handle of any of the systems that are compared.</summary>
internal sealed class AnyHandle(IAsyncDisposable handle, Func<bool> isHeld) : IAsyncDisposable
{
    public bool IsHeld => isHeld();

    public ValueTask DisposeAsync() => handle.DisposeAsync();
}

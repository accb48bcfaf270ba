using LockActors.Client;

namespace LockActors.Fencing.Tests;

/// <summary>An application's own handle, which outlives the loss of its lock.</summary>
internal sealed class ReacquiringHandle : ILockHandle
{
    public required ILockHandle Current { get; set; }

    public LockKey Key => Current.Key;

    public FencingToken Token => Current.Token;

    public CancellationToken LostToken => Current.LostToken;

    public bool IsHeld => Current.IsHeld;

    public TimeSpan ValidFor => Current.ValidFor;

    public DateTimeOffset ValidUntil => Current.ValidUntil;

    public ValueTask RenewAsync(CancellationToken cancellationToken = default) => Current.RenewAsync(cancellationToken);

    public ValueTask<bool> ReleaseAsync(CancellationToken cancellationToken = default) =>
        Current.ReleaseAsync(cancellationToken);

    public ValueTask DisposeAsync() => Current.DisposeAsync();
}

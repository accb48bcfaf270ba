using System.Text.Json.Serialization;

namespace LockActors.Client;

/// <summary>The handle for one holder's tenure on a lease. After the tenure ends, the handle can no longer affect the
/// lease.</summary>
[JsonConverter(typeof(HandleJsonGuard))]
internal sealed class LockHandle(HeldLease lease, int turn) : ILockHandle
{
    /// <summary>The lease, which later tenures may share.</summary>
    public HeldLease Lease => lease;

    public int Turn => turn;

    public LockKey Key => lease.Key;

    public LockMode Mode => lease.Mode;

    public FencingToken Token => lease.TokenOf(turn);

    public bool IsHeld => ValidFor > TimeSpan.Zero;

    public TimeSpan ValidFor => lease.ValidFor(turn);

    public DateTimeOffset ValidUntil => lease.WallClock + ValidFor;

    public CancellationToken LostToken => lease.LostToken(turn);

    public EndReason LostReason => lease.LostReason(turn);

    public ValueTask<bool> TryUpgradeAsync(TimeSpan? wait = null, CancellationToken cancellationToken = default) =>
        lease.TryUpgradeAsync(turn, wait, AmbientLocks.Of(this), cancellationToken);

    public ValueTask RenewAsync(CancellationToken cancellationToken = default) =>
        lease.RenewAsync(turn, cancellationToken);

    public ValueTask<bool> ReleaseAsync(CancellationToken cancellationToken = default) =>
        lease.ReleaseAsync(turn, cancellationToken, verifies: true);

    /// <summary>Releases a lock under which no work was done, ignoring <see cref="AcquireOptions.MinHold"/>.</summary>
    public static ValueTask GiveBackAsync(ILockHandle handle) =>
        handle is LockHandle own ? own.GiveBackAsync() : handle.DisposeAsync();

    public ValueTask DisposeAsync() => lease.DisposeAsync(turn);

    /// <summary>Releases a lock under which no work was done, and returns whether it was still held.</summary>
    public ValueTask<bool> ReleaseUnusedAsync() => lease.ReleaseAsync(turn, CancellationToken.None, unused: true);

    private ValueTask GiveBackAsync() => lease.DisposeAsync(turn, unused: true);
}

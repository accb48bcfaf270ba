namespace LockActors.Engine;

/// <summary>Helpers for <see cref="EndReason"/>.</summary>
internal static class EndReasonExtensions
{
    /// <summary>Whether the holder or an operator ended the lease. A lease that expired here may have been renewed by
    /// another process.</summary>
    public static bool IsReleaseOrRevoke(this EndReason reason) => reason is EndReason.Released or EndReason.Revoked;

    /// <summary>Whether a holder that has ended here cannot have been renewed at another activation.</summary>
    public static bool IsFinal(this EndReason reason) =>
        reason is EndReason.Released or EndReason.Cancelled or EndReason.Revoked;
}

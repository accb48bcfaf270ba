namespace LockActors.Engine;

/// <summary>What follows from the way a lease ended.</summary>
internal static class EndReasons
{
    /// <summary>Whether its holder or an operator ended it. One whose time was over here may have been renewed by
    /// another process.</summary>
    public static bool IsGivenUp(this EndReason reason) => reason is EndReason.Released or EndReason.Revoked;
}

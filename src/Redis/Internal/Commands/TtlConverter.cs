namespace LockActors.Redis;

/// <summary>Converts the remaining times that Redis reports.</summary>
internal static class TtlConverter
{
    /// <summary>A cap that keeps time arithmetic from overflowing. A lease lasts for a day at most.</summary>
    private static readonly TimeSpan Longest = TimeSpan.FromDays(3650);

    public static TimeSpan In(long milliseconds) => milliseconds < Longest.TotalMilliseconds
        ? TimeSpan.FromMilliseconds(milliseconds)
        : Longest;
}

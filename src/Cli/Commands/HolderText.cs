namespace LockActors.Cli.Commands;

/// <summary>Formats the remaining time of lock holders.</summary>
internal static class HolderText
{
    /// <summary>Returns a lease's remaining TTL, without the clock drift allowance that delays the next
    /// grant.</summary>
    public static TimeSpan TimeLeft(this HolderSnapshot holder) =>
        holder.Ttl > TimeSpan.Zero && holder.ExpiresIn > holder.Ttl ? holder.Ttl : holder.ExpiresIn;

    /// <summary>Formats the remaining TTL of a third-party client's key.</summary>
    public static string ShowOutside(TimeSpan left) => left == TimeSpan.MaxValue ? "forever" : DurationText.Show(left);
}

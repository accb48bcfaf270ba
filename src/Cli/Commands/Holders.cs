namespace LockActors.Cli.Commands;

/// <summary>What people are told of holders.</summary>
internal static class Holders
{
    /// <summary>How much of its time to live a lease has left. The next grant comes a little later, by as much as
    /// clocks may drift.</summary>
    public static TimeSpan TimeLeft(this HolderSnapshot holder) =>
        holder.Ttl > TimeSpan.Zero && holder.ExpiresIn > holder.Ttl ? holder.Ttl : holder.ExpiresIn;

    /// <summary>How long the key of a third-party client has left.</summary>
    public static string ShowOutside(TimeSpan left) => left == TimeSpan.MaxValue ? "forever" : Durations.Show(left);
}

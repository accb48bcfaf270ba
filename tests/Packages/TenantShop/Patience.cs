namespace Shop;

/// <summary>Time limits with which a pause of 20 s loses neither a lock nor a silo.</summary>
public static class Patience
{
    public const int MissedProbes = 100;

    /// <summary>How long Redis, a lock grain or a waiter may take to answer.</summary>
    public static readonly TimeSpan Answer = TimeSpan.FromSeconds(30);

    /// <summary>Two thirds of it are left when a renewal is due, which outlasts a pause and a dropped response.
    /// </summary>
    public static readonly TimeSpan Ttl = TimeSpan.FromSeconds(90);

    public static readonly TimeSpan Wait = TimeSpan.FromMinutes(2);
}

namespace LockActors.Simulation.CatchingUp;

/// <summary>The keys that other applications keep inside the quorum's key prefix. No copy may change them.</summary>
internal static class ForeignKeys
{
    /// <summary>A string with another value on each master, which outlasts <c>MaxTtl</c>.</summary>
    private const string Cart = "cart";

    /// <summary>A key that is no string, on each master.</summary>
    private const string Hash = "hash";

    /// <summary>A string on the first master alone, which might be a third-party client's lock.</summary>
    private const string Session = "session";

    /// <summary>The lease of an application that uses LockActors on the first master alone.</summary>
    private const string Billing = "billing";

    /// <summary>The last two keys outlast the first copy. They cause placeholders on the next master that restarts, and
    /// so delay the rolling restart until they expire.</summary>
    private static readonly TimeSpan LockTtl = TimeSpan.FromSeconds(20);

    public static string[] Names { get; } = [Cart, Hash, Session, Billing];

    public static void Write(CatchUpSimulation run)
    {
        foreach (var master in run.Masters)
        {
            master[Cart].Set($"cart of {master}", TimeSpan.FromDays(1), version: 0);
            master[Hash].Set(LockKeys.Data, TimeSpan.FromDays(1), version: 0);
            master[Cart].IsForeign = master[Hash].IsForeign = true;
        }

        var first = run.Masters[0];
        first[Session].Set("session", LockTtl, version: 0);
        LeaseScript.Run(first[Billing], new(CommandKind.Place, Billing, run.NewLease(isShared: false), 1, LockTtl));
        first[Session].IsForeign = first[Billing].IsForeign = true;
    }

    /// <summary>Whether a key is data, which must not cause a placeholder on another master either.</summary>
    public static bool IsData(string name) => name is Cart or Hash;
}

using Orleans.Configuration;

namespace LockActors.Grains;

/// <summary>When the silos that died before this one started last owned leases, by the membership table.</summary>
/// <param name="CrashedAgo">The time since the last crash; null if there was none.</param>
/// <param name="EndedAgo">The time since the last end of any kind; null if a running silo knows better, or if there was
/// none. The last silo of a cluster cannot hand its leases over.</param>
internal readonly record struct EarlierSilos(TimeSpan? CrashedAgo, TimeSpan? EndedAgo)
{
    public static EarlierSilos Of(IEnumerable<MembershipEntry> rows, ClusterMembershipOptions options, DateTime now)
    {
        var all = rows.ToList();
        var dead = all.FindAll(static row => row.Status == SiloStatus.Dead);
        var isAlone = !all.Exists(static row => row.Status == SiloStatus.Active);
        return new(Ago(dead.Where(static row => CrashedSilos.WasDeclaredDead(row))), isAlone ? Ago(dead) : null);

        TimeSpan? Ago(IEnumerable<MembershipEntry> silos) => now - silos.Max(row => (DateTime?)EndOf(row, options));
    }

    /// <summary>A silo that has crashed alone is declared dead only when the next one starts, which may be days after
    /// its last heartbeat.</summary>
    private static DateTime EndOf(MembershipEntry silo, ClusterMembershipOptions options)
    {
        var seen = silo.IAmAliveTime > silo.StartTime ? silo.IAmAliveTime : silo.StartTime;
        var latest = seen + (options.IAmAliveTablePublishTimeout * options.NumMissedTableIAmAliveLimit);
        return silo.SuspectTimes is [.., var (_, declared)] && declared < latest ? declared : latest;
    }
}

using LockActors.TestKit;

namespace LockActors.Chaos.Stores;

/// <summary>A PostgreSQL, which forgets nothing.</summary>
internal sealed class Postgres(PostgresServer server) : Store(server)
{
    public override Harm[] Harms =>
    [
        Harm.Of("kill PostgreSQL", [server], static one => one.KillAsync(), static one => one.StartAgainAsync()),
        Cut,
        CutAll,
        new("kill connections", _ => server.ExecuteAsync(
            "SELECT pg_terminate_backend(pid) FROM pg_stat_activity "
            + "WHERE backend_type = 'client backend' AND pid <> pg_backend_pid()")),
    ];

    protected override ReadOnlyMemory<byte> Ping => LatencyCheck.PostgresPing;

    public override string[] Open() => [];

    public override Dictionary<string, string> OpenForSilo(bool shortFences) => new()
    {
        ["LOCKACTORS_STORE__POSTGRES"] =
            $"{server.Connection};Port={Add(ReplicationPath.To(server, Latency))[0].Split(':')[1]}",
    };
}

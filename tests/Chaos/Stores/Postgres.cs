using LockActors.TestKit;

namespace LockActors.Chaos.Stores;

/// <summary>A PostgreSQL, which forgets nothing.</summary>
internal sealed class Postgres(PostgresServer server) : Store(server)
{
    public override Harm[] Harms =>
    [
        Harm.Of("kill PostgreSQL", [server], static one => one.KillAsync(), static one => one.StartAgainAsync()),
        new("kill connections", _ => server.ExecuteAsync(
            "SELECT pg_terminate_backend(pid) FROM pg_stat_activity "
            + "WHERE backend_type = 'client backend' AND pid <> pg_backend_pid()")),
    ];

    public override string[] Open() => [];

    public override Dictionary<string, string> OpenForSilo() =>
        new() { ["LOCKACTORS_STORE__POSTGRES"] = server.Connection };
}

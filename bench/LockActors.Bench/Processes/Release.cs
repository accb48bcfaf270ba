namespace LockActors.Bench.Processes;

/// <summary>An earlier release, as <c>bench/run.sh</c> has built it.</summary>
/// <param name="Name">Its commit or tag.</param>
/// <param name="Client">The assembly with <see cref="ClientRole"/> that was compiled against it.</param>
/// <param name="Server">The assembly of its server.</param>
internal sealed record Release(string Name, string Client, string Server)
{
    /// <summary>Returns the release that the script has built; null if this program was started without it.</summary>
    public static Release? Find(string name) =>
        Environment.GetEnvironmentVariable("BENCH_RELEASE_CLIENT") is { } client
        && Environment.GetEnvironmentVariable("BENCH_RELEASE_SERVER") is { } server
            ? new(name, client, server)
            : null;
}

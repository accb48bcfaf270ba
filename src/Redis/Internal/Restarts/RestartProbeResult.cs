using StackExchange.Redis;

namespace LockActors.Redis;

/// <summary>The reply to <see cref="Scripts.ServerScripts.Serving"/>, which shows whether a server has restarted or
/// failed over.</summary>
/// <param name="Marker">The value of its <see cref="RestartMarker"/>; empty if the server does not let the client use
/// one.</param>
/// <param name="Elapsed">How long ago its grace period began.</param>
/// <param name="Uptime">How long it has run; null if it does not say.</param>
/// <param name="ShowsFailovers">Whether it reports a run id. A replica has a copy of its master's marker, so only the
/// run id tells the two apart.</param>
internal sealed record RestartProbeResult(string Marker, TimeSpan Elapsed, TimeSpan? Uptime, bool ShowsFailovers)
{
    /// <summary>Whether it has a replica, or had one lately.</summary>
    public bool IsReplicated { get; init; }

    /// <summary>For how long its grace period still lasts because a process is restoring leases.</summary>
    public TimeSpan ExtendedFor { get; init; }

    /// <summary>The first part of the marker, which a flush keeps if the server reports its run id.</summary>
    public static string ServerIdOf(string marker) => marker.Split(' ')[0];

    /// <summary>The report of a server that refuses the script.</summary>
    public static RestartProbeResult Forbidden { get; } = new(
        "", TimeSpan.MaxValue, Uptime: null, ShowsFailovers: false);

    /// <summary>Reads the script's reply.</summary>
    /// <exception cref="RedisServerException">The server is a replica.</exception>
    public static RestartProbeResult Of(RedisResult reply) => reply.Length == 1
        ? throw RedisErrorParser.Of(reply[0])
        : new RestartProbeResult(
            (string?)reply[0] ?? "",
            TtlConverter.In((long)reply[1]),
            (long)reply[2] < 0 ? null : TtlConverter.In((long)reply[2]),
            ShowsFailovers: (long)reply[3] == 1)
        {
            IsReplicated = (long)reply[4] == 1,
            ExtendedFor = TtlConverter.In((long)reply[5]),
        };
}

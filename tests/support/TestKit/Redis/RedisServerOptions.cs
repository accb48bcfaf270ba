namespace LockActors.TestKit;

/// <summary>How to start a <see cref="RedisServer"/>.</summary>
public sealed record RedisServerOptions
{
    /// <summary>The program. Default: Redis.</summary>
    public RedisProduct Product { get; init; }

    /// <summary>Writes every change to disk before it answers, so that a kill loses nothing. Default: false.</summary>
    public bool Durable { get; init; }

    /// <summary>Whether services take the server for one that may have lost leases, as they do with each that has
    /// just started. Default: false; after a restart they always do.</summary>
    public bool MayHaveForgotten { get; init; }

    /// <summary>Whether its wall clock can be stepped, by libfaketime. Default: false.</summary>
    public bool HasOwnClock { get; init; }

    /// <summary>The delay of each reply at <see cref="RedisServer.AnnouncedEndPoint"/>. Default: none.</summary>
    public TimeSpan Latency { get; init; }

    /// <summary>A program that runs the server, such as a profiler, with its arguments. Default: none.</summary>
    public IReadOnlyList<string> Launcher { get; init; } = [];

    /// <summary>Further arguments of redis-server, such as <c>--maxmemory 1mb</c>. Default: none.</summary>
    public IReadOnlyList<string> ExtraArguments { get; init; } = [];

    /// <summary>The text of a configuration file, for what no argument takes. It is written anew at each start.
    /// Default: none.</summary>
    public string? ConfigurationFile { get; init; }

    /// <summary>How long a start may take before the test fails. Default: a minute.</summary>
    public TimeSpan StartTimeout { get; init; } = TimeSpan.FromMinutes(1);
}

using LockActors.Bench.Systems;

namespace LockActors.Bench.Harness;

/// <summary>One run of a scenario by one system.</summary>
internal sealed record Round
{
    public required Contender Contender { get; init; }

    /// <summary>What the client processes saw.</summary>
    public required Measured Client { get; init; }

    /// <summary>Seconds of processor time of the silos or of etcd.</summary>
    public required double ServerCpu { get; init; }

    /// <summary>How many messages the silos sent over the network, to silos and to clients.</summary>
    public required double Messages { get; init; }

    /// <summary>Seconds of JIT compilation in clients and silos.</summary>
    public required double Compiling { get; init; }

    public required RedisTotals Redis { get; init; }

    /// <summary>Which part of the machine's processor time went to other programs.</summary>
    public required double Foreign { get; init; }

    public double PairsPerSecond => Client.Pairs / Client.Seconds;

    /// <summary>Seconds of processor time of clients, servers and Redis together.</summary>
    public double Cpu => Client.Cpu + ServerCpu + Redis.Cpu;

    public static async Task<Round> MeasureAsync(Deployment deployment, Scenario scenario, TimeSpan duration)
    {
        // Metrics are read first and last, so that the work of exporting them is not counted.
        var metricsBefore = await deployment.ReadMetricsAsync();
        var load = new ForeignLoad();
        var redisBefore = await deployment.Backend.ReadRedisAsync();
        var serverCpuBefore = deployment.Backend.ServerCpu;
        var client = Measured.Sum(await deployment.RunAsync(scenario, duration));
        var serverCpu = deployment.Backend.ServerCpu;
        var redis = await deployment.Backend.ReadRedisAsync();
        var foreign = load.Read();
        var metrics = await deployment.ReadMetricsAsync();
        return new Round
        {
            Contender = deployment.Contender,
            Client = client,
            ServerCpu = serverCpu - serverCpuBefore,
            Messages = metrics.Messages - metricsBefore.Messages,
            Compiling = metrics.Compiling - metricsBefore.Compiling,
            Redis = redis.Since(redisBefore),
            Foreign = foreign,
        };
    }
}

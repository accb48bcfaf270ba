using LockActors.Bench.Systems;

namespace LockActors.Bench.Processes;

/// <summary>What a client process is told on its command line.</summary>
/// <param name="Kind">The system whose client it is.</param>
/// <param name="Redis">The Redis that stores the leases; empty for etcd.</param>
/// <param name="Ports">The loopback ports of its servers; none without a server.</param>
/// <param name="Reuse">How the client reuses leases.</param>
internal sealed record Opening(Kind Kind, string Redis, int[] Ports, Reuse Reuse = default);

using LockActors.TestKit;

namespace LockActors.Redis.Tests;

/// <summary>A Redis Cluster.</summary>
public sealed class ClusterFixture() : ServersFixture<RedisCluster>(static () => RedisCluster.StartAsync());

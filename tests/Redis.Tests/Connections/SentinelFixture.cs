using LockActors.TestKit;

namespace LockActors.Redis.Tests;

/// <summary>A master, its replica and a Sentinel.</summary>
public sealed class SentinelFixture() : ServersFixture<RedisSentinel>(static () => RedisSentinel.StartAsync());

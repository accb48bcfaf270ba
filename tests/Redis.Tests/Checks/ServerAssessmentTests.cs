using LockActors.Monitoring;
using static LockActors.Monitoring.StoreFindingLevel;

namespace LockActors.Redis.Tests;

/// <summary>The findings for given replies of a server.</summary>
public sealed class ServerAssessmentTests
{
    [Theory]
    [InlineData("redis_version:7.2.4 valkey_version:8.1.0", "server", Info, "runs Valkey 8.1.0.")]
    [InlineData("redis_version:6.0.9", "server", Info, "not tested")]
    [InlineData("maxmemory_policy:volatile-lru", "eviction", Warning, "noeviction")]
    [InlineData("used_memory:89 maxmemory:100", "memory", Info, "uses")]
    [InlineData("used_memory:90 maxmemory:100", "memory", Warning, "ShortFences")]
    [InlineData("used_memory:95 maxmemory:100 mem_not_counted_for_evict:10", "memory", Info, "uses")]
    [InlineData("used_memory:89 maxmemory:0 total_system_memory:100", "memory", Info, "no memory limit")]
    [InlineData("used_memory:90 maxmemory:0 total_system_memory:100", "memory", Warning, "ShortFences")]
    [InlineData("used_memory:95 maxmemory:much", "memory", Unknown, "does not report")]
    [InlineData("aof_enabled:1", "persistence", Info, "has an append-only file")]
    [InlineData("connected_slaves:1 slave0:state=online,lag=1", "replicas", Info, "every grant waits")]
    [InlineData("connected_slaves:1 slave0:state=online,lag=9", "replicas", Error, "0 of 1")]
    [InlineData("connected_slaves:1 slave0:state=wait_bgsave,lag=0", "replicas", Error, "0 of 1")]
    [InlineData("connected_slaves:2", "replicas", Info, "A failover can lose")]
    public void Info_IsAssessed(string fields, string subject, StoreFindingLevel level, string text)
    {
        var findings = Assess(new("r", new ServerInfo(fields.Replace(' ', '\n'))));

        var finding = Assert.Single(findings, one => one.Subject == subject);
        Assert.Equal(level, finding.Level);
        Assert.Contains(text, finding.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("MISCONF Errors writing to the AOF file", "persistence")]
    [InlineData("READONLY You can't write against a read only replica.", "replicas")]
    [InlineData("The user executing the script can't run this command", "access")]
    public void RefusedWrite_IsOneError(string error, string subject)
    {
        var findings = Assess(new("r", new ServerInfo("")) { WriteError = error });

        Assert.Equal(subject, Assert.Single(findings, static one => one.Level == Error).Subject);
    }

    private static IEnumerable<StoreFinding> Assess(ServerFacts facts) =>
        new ServerAssessment(facts, new() { Masters = ["r"], Replicas = 1 }).All().Select(static one => one.Value);
}

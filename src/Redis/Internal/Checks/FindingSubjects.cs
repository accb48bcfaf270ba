namespace LockActors.Redis;

/// <summary>The subjects of the findings about Redis. Scripts may match on them.</summary>
internal static class FindingSubjects
{
    public const string Server = "server";
    public const string Eviction = "eviction";
    public const string Memory = "memory";
    public const string Persistence = "persistence";
    public const string Replicas = "replicas";
    public const string Access = "access";
    public const string Proxy = "proxy";
    public const string Failover = "failover";
    public const string Quorum = "quorum";
    public const string Latency = "latency";
}

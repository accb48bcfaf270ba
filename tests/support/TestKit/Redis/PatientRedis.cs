namespace LockActors.TestKit;

/// <summary>Connections to Redis that outlast a machine that stands still: the client library's own time limits go on
/// counting then.</summary>
public static class PatientRedis
{
    /// <summary>For the end of a connection string. The time to connect is well below what a test waits.</summary>
    public const string Words = "connectTimeout=20000,syncTimeout=60000,asyncTimeout=60000";

    /// <summary>For a server that refuses the first connection. The library may miss that refusal, at each of its
    /// attempts, and then waits out the whole time to connect.</summary>
    public const string WordsIfRefused = $"{Words},connectTimeout=4000,connectRetry=1";
}

namespace LockActors.TestKit;

/// <summary>Connections to Redis that outlast a machine that stands still: the client library's own time limits go on
/// counting then.</summary>
public static class PatientRedis
{
    /// <summary>For the end of a connection string. Now and then the library waits out the whole time to connect though
    /// it was refused at once, so that time is well below what a test waits.</summary>
    public const string Words = "connectTimeout=20000,syncTimeout=60000,asyncTimeout=60000";
}

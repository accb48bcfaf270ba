namespace LockActors.Grains.Tests.RoundTrips;

/// <summary>Where the lock actors run.</summary>
public enum HostKind
{
    Local,
    Silo,
}

namespace LockActors.Conformance;

/// <summary>How the second client of a case reaches the locks of the first.</summary>
public enum Route
{
    /// <summary>Through the same service.</summary>
    SameService,

    /// <summary>With 15 ms of latency each way: to the same service, or from a service of its own to the same
    /// store.</summary>
    Distant,

    /// <summary>Through another service instance on the same store.</summary>
    OtherInstance,
}

namespace LockActors.Monitoring;

/// <summary>The counters of <see cref="RequestFailures"/>.</summary>
internal enum FailureKind
{
    Refused,
    Rejected,
    StoreUnavailable,
    SiloUnavailable,
    Overloaded,
}

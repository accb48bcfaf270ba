using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace LockActors.Server;

/// <summary>The names of the health checks that decide whether a lock server is ready. The application's other checks
/// do not affect readiness.</summary>
public static class LockServerHealthChecks
{
    /// <summary>The tag of the readiness checks. Add it to a check of your own to include it; that check's timeout is
    /// then <see cref="LockServerOptions.ReadyTimeout"/>.</summary>
    public const string Tag = "lockactors";

    /// <summary>The name of the check that the lock service responds to a read-only query. Every server registers it; a
    /// server that has equivalent checks may remove it.</summary>
    public const string Locks = "locks";

    /// <summary>The name of the check that the lease store responds.</summary>
    public const string Store = "store";

    /// <summary>The name of the check that the silo is an active member of its cluster.</summary>
    public const string Membership = "membership";

    /// <summary>The name of the check that fails as soon as the server begins to shut down.</summary>
    internal const string Draining = "draining";

    internal static bool IsOurs(HealthCheckRegistration check) => check.Tags.Contains(Tag);
}

namespace LockActors.Client.Orleans;

/// <summary>Where a <see cref="LockRouter"/> sends the calls of its process.</summary>
internal enum RouterState
{
    /// <summary>Calls go to their grains, and an overdue one starts a survey.</summary>
    Direct,

    /// <summary>A silo or a gateway is silent, and calls take the <see cref="Detour"/>.</summary>
    OnDetour,

    /// <summary>There is a detour, but calls go to their grains, because those are working off a backlog.</summary>
    Suspended,

    /// <summary>A silo is silent, but has no standbys. Only renewals and monitoring calls go around it.</summary>
    Blocked,

    /// <summary>Calls bypass the router, because the cluster has no routes, or a recent survey has failed.</summary>
    Off,
}

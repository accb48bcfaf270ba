namespace LockActors.Server.Security;

/// <summary>What a route serves, which decides when the application's policies apply to it.</summary>
internal enum RouteKind
{
    /// <summary>The dashboard's page, or a route of the API. It has an <see cref="AccessRule"/>.</summary>
    Locks,

    /// <summary>A 404 or 405 response.</summary>
    Refusal,

    /// <summary>A file of the dashboard, or the OpenAPI document.</summary>
    File,

    /// <summary>The login that asks for an API key.</summary>
    KeyLogin,

    /// <summary>A health probe.</summary>
    Probe,
}

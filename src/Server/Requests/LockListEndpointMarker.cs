namespace LockActors.Server.Requests;

/// <summary>Marks a server's <c>/v1/locks</c> endpoint, under whose path the lock keys appear.</summary>
internal sealed record LockListEndpointMarker;

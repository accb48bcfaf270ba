namespace LockActors.Server.Requests;

/// <summary>Marks the endpoint of a server below whose path the keys stand.</summary>
internal sealed record LockListEndpointMarker;

namespace Aspire.Hosting.ApplicationModel;

/// <summary>An Aspire resource that runs a LockActors lock server as a local process.</summary>
public sealed class LockActorsServerResource : ExecutableResource, IResourceWithConnectionString
{
    internal const string EndpointName = "http";

    private static readonly string ServerFolder = Path.Combine(AppContext.BaseDirectory, "lockactors-server");

    internal LockActorsServerResource(string name, ParameterResource apiKey)
        : base(name, "dotnet", ServerFolder)
    {
        ApiKeyParameter = apiKey;
        PrimaryEndpoint = new EndpointReference(this, EndpointName);
    }

    /// <summary>The API key that clients of this server send.</summary>
    public ParameterResource ApiKeyParameter { get; }

    /// <summary>The endpoint of the HTTP API.</summary>
    public EndpointReference PrimaryEndpoint { get; }

    /// <summary>The connection string for clients of this server:
    /// <c>Endpoint=http://localhost:PORT;Key=KEY</c>.</summary>
    public ReferenceExpression ConnectionStringExpression =>
        this.TryGetLastAnnotation<ConnectionStringRedirectAnnotation>(out var other)
            ? other.Resource.ConnectionStringExpression
            : ReferenceExpression.Create(
                $"Endpoint={PrimaryEndpoint.Property(EndpointProperty.Url)};Key={ApiKeyParameter}");

    /// <summary>How many Redis masters the server was given.</summary>
    internal int Masters { get; set; }
}

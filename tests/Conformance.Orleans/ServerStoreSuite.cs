namespace LockActors.Conformance.Orleans;

/// <summary>The cases of stores over HTTP on a silo process.</summary>
/// <param name="server">The server, shared by the tests of a class.</param>
public abstract class ServerStoreSuite(ServerProcess server) : StoreConformanceSuite
{
    /// <inheritdoc/>
    protected override Task<ServiceUnderTest> StartAsync()
    {
        Skip.If(server.WhyMissing is not null, server.WhyMissing);
        return Task.FromResult(server.NewSubject());
    }
}

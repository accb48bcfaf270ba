using LockActors.TestKit;

namespace LockActors.Conformance;

/// <summary>One server that speaks the protocol of Redis, for the tests of a class.</summary>
/// <param name="product">The program.</param>
public abstract class OtherServerFixture(RedisProduct product) : IAsyncLifetime
{
    private RedisServer? _server;

    /// <summary>Starts a service on the server, or skips the test if the program is missing.</summary>
    public Task<ServiceUnderTest> StartServiceAsync()
    {
        Skip.If(_server is null, RedisServer.WhyNo(product));
        return Task.FromResult<ServiceUnderTest>(new RedisSubject([_server!.EndPoint]));
    }

    public async Task InitializeAsync() =>
        _server = RedisServer.WhyNo(product) is null ? await RedisServer.StartAsync(new() { Product = product }) : null;

    public Task DisposeAsync() => _server?.DisposeAsync().AsTask() ?? Task.CompletedTask;
}

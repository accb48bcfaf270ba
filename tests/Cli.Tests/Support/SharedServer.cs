namespace LockActors.Cli.Tests;

/// <summary>Gives the tests of a class one server; each test takes keys of its own.</summary>
public sealed class SharedServer : IAsyncLifetime
{
    internal Server Server { get; private set; } = null!;

    public async Task InitializeAsync() => Server = await Server.StartAsync();

    public Task DisposeAsync() => Server.DisposeAsync().AsTask();
}

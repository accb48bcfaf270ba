using LockActors.TestKit;

namespace LockActors.Redis.Tests;

/// <summary>Several servers that belong together, for the tests of a class: they take a while to start.</summary>
/// <param name="start">Starts them.</param>
public abstract class ServersFixture<T>(Func<Task<T>> start) : IAsyncLifetime
    where T : class, IAsyncDisposable
{
    public T Redis { get; private set; } = null!;

    public async Task InitializeAsync()
    {
        if (RedisServer.WhyMissing is null)
        {
            Redis = await start();
        }
    }

    public Task DisposeAsync() => Redis?.DisposeAsync().AsTask() ?? Task.CompletedTask;
}

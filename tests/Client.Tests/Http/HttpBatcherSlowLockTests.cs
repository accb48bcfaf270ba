using LockActors.Actors;
using LockActors.Client.Http;
using LockActors.Server.Tests;
using LockActors.TestKit;
using Microsoft.Extensions.DependencyInjection;

namespace LockActors.Client.Tests.Http;

/// <summary>Calls of one client that are made at the same moment, where each lock takes a second to answer, as in the
/// grace period of a Redis.</summary>
public sealed class HttpBatcherSlowLockTests : IAsyncLifetime
{
    private const int Workers = 16;
    private static readonly TimeSpan Slowness = TimeSpan.FromSeconds(1);

    private readonly SimClock _clock = new();
    private LocalLockService _local = null!;
    private RunningServer _server = null!;
    private volatile bool _isSlow;

    public async Task InitializeAsync()
    {
        _local = new LocalLockService(time: _clock);
        var slow = Interposed.Before(_local, (method, arguments) => method switch
        {
            nameof(ILockService.AcquireAsync) when _isSlow => new ValueTask<AcquireReply>(LateAsync(
                () => _local.AcquireAsync((LockKey)arguments[0]!, (LockRequest)arguments[1]!))),
            nameof(ILockService.ReleaseAsync) when _isSlow => new ValueTask<ReleaseReply>(LateAsync(
                () => _local.ReleaseAsync((LockKey)arguments[0]!, (LeaseId)arguments[1]!, (RequestId?)arguments[2]))),
            _ => null,
        });
        _server = await RunningServer.StartAsync(
            slow, services: services => services.AddSingleton<TimeProvider>(_clock));
    }

    public async Task DisposeAsync()
    {
        await _server.DisposeAsync();
        _local.Dispose();
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task TryAcquire_OfFreeLocks_GetsThem(bool byThemselves)
    {
        using var service = new HttpLockService(_server.Address, OptionsOf(byThemselves));
        await using var locks = new LockClient(service);
        _isSlow = true;

        var handles = await SoonAsync(worker => locks.TryAcquireAsync($"free/{worker}").AsTask());

        Assert.All(handles, Assert.NotNull);
        _isSlow = false;
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Release_OfHeldLocks_SaysThatTheyWereHeld(bool byThemselves)
    {
        using var service = new HttpLockService(_server.Address, OptionsOf(byThemselves));
        await using var locks = new LockClient(service);
        var handles = await SoonAsync(worker => locks.AcquireAsync($"held/{worker}").AsTask());
        _isSlow = true;

        var held = await SoonAsync(worker => handles[worker].ReleaseAsync().AsTask());

        Assert.All(held, Assert.True);
    }

    /// <summary>With a handler of the application each call has a request of its own.</summary>
    private static HttpLockOptions OptionsOf(bool byThemselves)
    {
        var options = PatientHttp.Options;
        options.CreateHandler = byThemselves ? static () => new SocketsHttpHandler() : null;
        return options;
    }

    private async Task<T[]> SoonAsync<T>(Func<int, Task<T>> run)
    {
        var all = Task.WhenAll(Enumerable.Range(0, Workers).Select(worker => Task.Run(() => run(worker))));
        await Poll.UntilAsync(
            () =>
            {
                _clock.Advance(0.05);
                return all.IsCompleted;
            },
            "the answers", RunningServer.Patience);
        return await all;
    }

    private async Task<T> LateAsync<T>(Func<ValueTask<T>> call)
    {
        await Task.Delay(Slowness, _clock);
        return await call();
    }
}

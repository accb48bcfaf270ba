using System.Collections.Concurrent;
using System.Diagnostics;
using LockActors.Client.Http;
using LockActors.Server.Tests;
using LockActors.TestKit;
using LockActors.Wire;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;

namespace LockActors.Client.Tests.Http;

/// <summary>Calls of one client that are made at the same moment.</summary>
public sealed class HttpBatcherTests : IAsyncLifetime
{
    private const int Workers = 32;

    private readonly Door _door = new();
    private readonly SimClock _clock = new();
    private RunningServer _server = null!;

    public async Task InitializeAsync() => _server = await RunningServer.StartAsync(
        services: services => services.AddSingleton<IStartupFilter>(_door));

    public async Task DisposeAsync() => await _server.DisposeAsync();

    [Fact]
    public async Task Calls_OfManyWorkers_GoTogether()
    {
        using var service = new HttpLockService(_server.Address, PatientHttp.Options, _clock);

        await WorkAsync(service, static worker => $"own/{worker}", () => _door.Batches >= 10);

        Assert.Empty((await _server.Service.ListAsync(new LockQuery())).Locks);
    }

    [Fact]
    public async Task Workers_OfOneLock_TakeTurns()
    {
        using var service = new HttpLockService(_server.Address, PatientHttp.Options, _clock);

        await WorkAsync(service, static _ => "shared", () => _door.Batches >= 10);

        Assert.Empty((await _server.Service.ListAsync(new LockQuery())).Locks);
    }

    [Theory]
    [InlineData(StatusCodes.Status404NotFound)]
    [InlineData(StatusCodes.Status200OK)]
    [InlineData(StatusCodes.Status500InternalServerError)]
    public async Task Calls_ToAServerWithoutBatches_GoByThemselvesForAMinute(int answer)
    {
        _door.Answer = answer;
        using var service = new HttpLockService(_server.Address, PatientHttp.Options, _clock);
        await WorkAsync(service, static worker => $"own/{worker}", () => _door.Batches > 0);

        var asked = _door.Batches;
        await WorkAsync(service, static worker => $"own/{worker}", RoundsOf(20));
        Assert.Equal(asked, _door.Batches);

        _clock.Advance(TimeSpan.FromMinutes(1));
        await WorkAsync(service, static worker => $"own/{worker}", () => _door.Batches > asked);
    }

    [Fact]
    public async Task Calls_OfRecordedTraces_GoByThemselves()
    {
        using var service = new HttpLockService(_server.Address, PatientHttp.Options, _clock);
        using var activity = new Activity("recorded") { ActivityTraceFlags = ActivityTraceFlags.Recorded }.Start();

        await WorkAsync(service, static worker => $"own/{worker}", RoundsOf(20));

        Assert.Equal(0, _door.Batches);
    }

    [Fact]
    public async Task Calls_ThroughAHandlerOfTheApplication_GoByThemselves()
    {
        var options = PatientHttp.Options;
        options.CreateHandler = static () => new SocketsHttpHandler();
        using var service = new HttpLockService(_server.Address, options, _clock);

        await WorkAsync(service, static worker => $"own/{worker}", RoundsOf(20));

        Assert.Equal(0, _door.Batches);
    }

    [Fact]
    public async Task Cancel_OfACallThatGoesWithOthers_LeavesNothing()
    {
        using var service = new HttpLockService(_server.Address, PatientHttp.Options, _clock);
        await _server.Service.AcquireAsync("held", Some.LockRequest(1));
        using var end = new CancellationTokenSource();
        var waiters = Enumerable.Range(2, Workers).Select(number => Task.Run(
            () => service.AcquireAsync("held", Some.LockRequest(number, wait: 3600), end.Token).AsTask())).ToList();
        await Poll.UntilAsync(
            async () => (await _server.Service.GetAsync("held")).WaiterCount > 0, "a waiter", RunningServer.Patience);

        await end.CancelAsync();

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => Task.WhenAll(waiters));
        await Poll.UntilAsync(
            async () => (await _server.Service.GetAsync("held")).WaiterCount == 0, "an empty queue",
            RunningServer.Patience);
    }

    [Fact]
    public async Task Failure_OfACallThatWentWithOthers_IsRemembered()
    {
        using var calls = new HttpSender(_server.Address, PatientHttp.Options, _clock);
        var body = new BatchBody { Calls = [new() { Key = "a", Acquire = new() }] };

        await calls.PostAsync(
            "/v1/batch", body, WireJson.Default.BatchBody, PatientHttp.Timeout, (_, sent, _) =>
            {
                calls.Note(new HttpResult(sent, StatusCodes.Status503ServiceUnavailable, []));
                return Task.CompletedTask;
            });

        Assert.Equal(StatusCodes.Status503ServiceUnavailable, calls.LastFailure?.Status);
    }

    private static Func<bool> RoundsOf(int count)
    {
        var left = count * Workers;
        return () => Interlocked.Decrement(ref left) < 0;
    }

    /// <summary>Each worker acquires and releases its lock until it is enough.</summary>
    private static async Task WorkAsync(HttpLockService service, Func<int, LockKey> keyOf, Func<bool> isEnough)
    {
        var inside = new ConcurrentDictionary<LockKey, int>();
        await Task.WhenAll(Enumerable.Range(0, Workers).Select(worker => Task.Run(() => LoopAsync(keyOf(worker)))))
            .WaitAsync(RunningServer.Patience);

        async Task LoopAsync(LockKey key)
        {
            while (!isEnough())
            {
                var request = new LockRequest { Id = RequestId.New(), Wait = TimeSpan.FromHours(1) };
                var reply = await service.AcquireAsync(key, request);
                Assert.True(reply.IsGranted, $"{reply}");
                Assert.Equal(1, inside.AddOrUpdate(key, 1, static (_, count) => count + 1));
                inside[key] = 0;
                var released = await service.ReleaseAsync(key, reply.Grant.LeaseId, request.Id);
                Assert.Equal(ReleaseOutcome.Released, released.Outcome);
            }
        }
    }

    /// <summary>Counts batches, and may answer them in place of the server.</summary>
    private sealed class Door : IStartupFilter
    {
        private int _batches;

        public int Batches => Volatile.Read(ref _batches);

        public int? Answer { get; set; }

        public Action<IApplicationBuilder> Configure(Action<IApplicationBuilder> next) => app =>
        {
            app.Use(async (context, following) =>
            {
                if (context.Request.Path != "/v1/batch")
                {
                    await following(context);
                    return;
                }

                Interlocked.Increment(ref _batches);
                if (Answer is { } status)
                {
                    context.Response.StatusCode = status;
                }
                else
                {
                    await following(context);
                }
            });
            next(app);
        };
    }
}

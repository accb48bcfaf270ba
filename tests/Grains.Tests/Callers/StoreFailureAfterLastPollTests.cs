using LockActors.Actors;
using LockActors.Client.Orleans;
using LockActors.Contracts;
using LockActors.TestKit;
using Microsoft.Extensions.DependencyInjection;
using Orleans.TestingHost;

namespace LockActors.Grains.Tests;

/// <summary>A client waits for a pushed grant, and its timeout comes before its next poll.</summary>
public sealed class StoreFailureAfterLastPollTests : IAsyncLifetime
{
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan Wait = TimeSpan.FromMilliseconds(500);

    private readonly SimClock _siloClock = new();
    private readonly SimClock _clientClock = new();
    private readonly StalledStore _store;
    private readonly InProcessTestCluster _cluster;
    private OrleansLockService _service = null!;
    private int _queued;

    public StoreFailureAfterLastPollTests()
    {
        _store = new(_siloClock);
        _cluster = PatientCluster.InProcessBuilder(1).ConfigureSilo((_, silo) =>
        {
            silo.Services.AddKeyedSingleton<TimeProvider>(TimeProviderNames.Grains, _siloClock);
            silo.AddLockGrains(options => options.Store = _store).AddIncomingGrainCallFilter(CountQueuedAsync);
        }).Build();
    }

    private int Queued => Volatile.Read(ref _queued);

    private ActorTable Table => _cluster.GetSiloServiceProvider().GetRequiredService<LockGrainServices>().Table;

    public async Task InitializeAsync()
    {
        await _cluster.DeployAsync();
        _service = new(_cluster.Client, time: _clientClock);
    }

    public async Task DisposeAsync()
    {
        _service.Dispose();
        await _cluster.DisposeAsync();
    }

    [Fact]
    public async Task Reader_BehindAWriteThatFails_IsUnavailable()
    {
        var waiting = await WaitForTheStoreAsync(new() { Id = RequestId.New(), Wait = Wait });
        await FailStoreAsync();

        _clientClock.Advance(Wait);

        var reply = await waiting.WaitAsync(Patience);
        Assert.Equal((LockOutcome.Unavailable, StalledStore.Cause), (reply.Outcome, reply.Cause));
    }

    /// <summary>The caller of an HTTP server gives up after its last long poll, and needs the cause in that reply.
    /// </summary>
    [Fact]
    public async Task LongPoll_BehindAWriteThatFails_EndsWithTheCause()
    {
        var waiting = await WaitForTheStoreAsync(new() { Id = RequestId.New(), Wait = 9 * Wait, Hold = Wait });
        await FailStoreAsync();

        _clientClock.Advance(Wait);

        var reply = await waiting.WaitAsync(Patience);
        Assert.Equal((LockOutcome.Queued, StalledStore.Cause), (reply.Outcome, reply.Cause));
    }

    [Fact]
    public async Task Reader_BehindAWriteThatIsOnlySlow_TimesOut()
    {
        var waiting = await WaitForTheStoreAsync(new() { Id = RequestId.New(), Wait = Wait });

        _clientClock.Advance(Wait);

        Assert.Equal(LockOutcome.TimedOut, (await waiting.WaitAsync(Patience)).Outcome);
        _store.Resume();
    }

    [Fact]
    public async Task Waiter_BehindAHolder_TimesOutWithoutAnotherPoll()
    {
        await _service.AcquireAsync("k", new() { Id = RequestId.New() });
        var waiting = _service.AcquireAsync("k", new() { Id = RequestId.New(), Wait = Wait }).AsTask();
        await Poll.UntilAsync(() => Queued == 2, "the call with the observer", Patience);

        _clientClock.Advance(Wait);

        Assert.Equal((LockOutcome.TimedOut, 2), ((await waiting.WaitAsync(Patience)).Outcome, Queued));
    }

    /// <returns>The acquire of a reader that waits for a pushed grant, while another reader's lease is written.
    /// </returns>
    private async Task<Task<AcquireReply>> WaitForTheStoreAsync(LockRequest request)
    {
        _store.Stall();
        _ = _service.AcquireAsync("k", new() { Id = RequestId.New(), Mode = LockMode.Shared }).AsTask();
        await Poll.UntilAsync(() => _store.Stalled == 1, "the write", Patience);
        var waiting = _service.AcquireAsync("k", request with { Mode = LockMode.Shared }).AsTask();
        await Poll.UntilAsync(() => Table.Get("k").Read(it => it.IsQueued(request.Id)), "the request", Patience);
        _siloClock.Advance(0.1);
        await Poll.UntilAsync(() => Queued == 2, "the call with the observer", Patience);
        return waiting;
    }

    private Task FailStoreAsync()
    {
        _store.Fail();
        return Poll.UntilAsync(() => !Table.Get("k").Read(static it => it.IsChanging), "the failure", Patience);
    }

    private async Task CountQueuedAsync(IIncomingGrainCallContext call)
    {
        await call.Invoke();
        if (call.Result is AcquireResult { Outcome: LockOutcome.Queued })
        {
            Interlocked.Increment(ref _queued);
        }
    }
}

using System.Collections.Concurrent;
using LockActors.Client;
using LockActors.Client.Orleans;
using LockActors.Contracts;
using LockActors.TestKit;

namespace LockActors.Grains.Tests;

/// <summary>A call filter may treat every value of the request context as a string, for example to log it.</summary>
public sealed class TextContextTests : IAsyncLifetime, IDisposable
{
    private static readonly TimeSpan Patience = ApplicationCluster.Patience;

    private readonly ConcurrentDictionary<string, bool> _entries = new();
    private readonly ConcurrentDictionary<string, bool> _notText = new();
    private readonly SimClock _clock = new();
    private ApplicationCluster _cluster = null!;
    private OrleansLockService _service = null!;

    public async Task InitializeAsync()
    {
        _cluster = await ApplicationCluster.StartAsync(
            [true, true],
            silo => silo.AddIncomingGrainCallFilter(call => InspectAsync(call, isOutgoing: false)),
            client => client.AddOutgoingGrainCallFilter(call => InspectAsync(call, isOutgoing: true)));
        _service = new OrleansLockService(_cluster.Client, time: _clock);
    }

    public async Task DisposeAsync() => await _cluster.DisposeAsync();

    public void Dispose() => _service.Dispose();

    /// <summary>It passes such a filter with release 3b28013e.</summary>
    [Fact]
    public async Task Acquire_ThatWaitsInAScope_SendsOnlyText()
    {
        using var locks = new LockClient(_service, new() { CleanupTimeout = Patience, MaxLocalHandoffs = 0 }, _clock);
        var holder = await locks.AcquireAsync("k");
        var waiting = locks.AcquireAsync("k", new() { ReentrancyScope = Some.Scope("a"), Wait = Patience }).AsTask();
        await Poll.UntilAsync(async () => (await _service.GetAsync("k")).WaiterCount == 1, "the waiter", Patience);

        await holder.DisposeAsync();

        await using var handle = await waiting;
        AssertWasText("lockactors.confirm");
    }

    [Fact]
    public async Task LetExpire_SendsOnlyText()
    {
        var request = Some.LockRequest(1) with { ReentrancyScope = Some.Scope("a") };
        var lease = (await _service.AcquireAsync("k", request)).Grant!.LeaseId;

        Assert.Equal(LetExpireOutcome.NotHeld, await _service.LetExpireAsync("k", lease, Some.Request(2)));
        Assert.Equal(LetExpireOutcome.Noted, await _service.LetExpireAsync("k", lease, request.Id));
        AssertWasText("lockactors.let-expire");
    }

    [Fact]
    public async Task Timeout_SendsOnlyText()
    {
        await CancelContext.CancelAsync(_service, "k", Some.Request(1), CancelReason.ProxyTimeout);

        AssertWasText("lockactors.timed-out");
        AssertWasText("lockactors.timed-out-at-proxy");
    }

    [Fact]
    public async Task Detach_OfARequestThatAStandbyHasServed_SendsOnlyText()
    {
        using var transport = new OrleansTransport(_cluster.Client, new(), _clock);

        await new RepeatedCalls(transport, "k").DetachAsync(new() { Ask = 1 });

        await Poll.UntilAsync(() => _entries.ContainsKey("in lockactors.served-elsewhere"), "its arrival", Patience);
        AssertWasText("lockactors.served-elsewhere");
    }

    [Fact]
    public async Task StoreCheckAndList_ShowOnlyTextToIncomingFilters()
    {
        await ((IHasStoreFindings)_service).ReadFindingsAsync(default);
        await _service.ListAsync(new());

        AssertWasText("lockactors.store-findings");
    }

    private void AssertWasText(string entry)
    {
        Assert.Superset(new HashSet<string> { $"in {entry}", $"out {entry}" }, _entries.Keys.ToHashSet());
        Assert.Empty(_notText.Keys);
    }

    /// <summary>Orleans reads its placement hint after the outgoing filters, and only as a silo address.</summary>
    private Task InspectAsync(IGrainCallContext call, bool isOutgoing)
    {
        foreach (var (key, value) in call.IsLockActorsCall() ? RequestContext.Entries : [])
        {
            _entries[$"{(isOutgoing ? "out" : "in")} {key}"] = true;
            if (value is not string && !(isOutgoing && key == ContextEntries.PlacementHint))
            {
                _notText[$"{key} in {call.InterfaceName}.{call.MethodName}"] = true;
            }
        }

        return call.Invoke();
    }
}

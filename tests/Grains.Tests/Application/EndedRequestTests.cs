using System.Collections.Concurrent;
using LockActors.Client;
using LockActors.Client.Orleans;
using LockActors.Contracts;
using LockActors.TestKit;
using Microsoft.Extensions.Logging;

namespace LockActors.Grains.Tests;

/// <summary>Locks that outlive the request that acquired them, in a cluster whose call filters reject the calls of an
/// ended request and admit calls without one. Such programs worked with release 0.5.</summary>
public sealed class EndedRequestTests : IAsyncLifetime, IDisposable
{
    private const string Request = "request";
    private const string AddedBySilo = "principal";
    private const string RenewMany = nameof(ILockRenewalGrain.RenewManyAsync);

    private static readonly TimeSpan Patience = ApplicationCluster.Patience;
    private static readonly AcquireOptions Lasting = new() { Ttl = TimeSpan.FromMinutes(9), Wait = Patience };
    private static readonly AsyncLocal<string?> Scope = new();

    private readonly SimClock _clock = new();
    private readonly LogLines _log = new(LogLevel.Warning);
    private readonly ConcurrentQueue<(string Method, object? Entry, string? Scope)> _sent = new();
    private readonly TaskCompletionSource _listens = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private volatile Func<Exception>? _refusal;
    private volatile bool _needsScope;
    private volatile string[]? _pushedEntries;
    private ApplicationCluster _cluster = null!;
    private OrleansLockService _service = null!;
    private LockClient _locks = null!;

    public async Task InitializeAsync()
    {
        _cluster = await ApplicationCluster.StartAsync(
            [true],
            silo => silo.AddIncomingGrainCallFilter(CheckRequestAsync),
            client => client.AddOutgoingGrainCallFilter(ReadScope).AddIncomingGrainCallFilter(RecordPush));
        _service = new OrleansLockService(_cluster.Client, time: _clock);
        _locks = new LockClient(_service, time: _clock, log: new Logger<LockClient>(_log));
    }

    public async Task DisposeAsync() => await _cluster.DisposeAsync();

    public void Dispose()
    {
        _locks.Dispose();
        _service.Dispose();
    }

    [Theory]
    [InlineData("ann", null)]
    [InlineData(null, "ann")]
    public async Task Lock_ThatOutlivesItsRequest_IsKept(string? entry, string? scope)
    {
        var handle = await AcquireAsync("k", entry, scope);
        _refusal = static () => new TimeoutException("The deadline has passed.");

        await RenewAsync(handle);
        _sent.Clear();
        await RenewAsync(handle);

        Assert.Equal((nameof(ILockGrain.RenewAsync), null, null), Assert.Single(_sent));
    }

    [Fact]
    public async Task Lock_ThatOutlivesItsRequest_IsUpgradedAndReleased()
    {
        var reader = await AcquireAsync("read", "ann", options: Lasting with { Mode = LockMode.Upgradeable });
        var handle = await AcquireAsync("k", "ann");
        _refusal = static () => new TimeoutException("The deadline has passed.");

        Assert.True(await reader.TryUpgradeAsync(TimeSpan.Zero).Soon());
        Assert.True(await handle.ReleaseAsync().Soon());
    }

    [Fact]
    public async Task Release_WithoutTheAsyncLocalThatAFilterNeeds_UsesThatOfTheAcquire()
    {
        var handle = await AcquireAsync("k", entry: null, scope: "ann");
        _needsScope = true;

        Assert.True(await handle.ReleaseAsync().Soon());
    }

    [Fact]
    public async Task Upgrade_ThatIsRejectedInItsCallersOwnContext_IsNotRepeatedWithoutIt()
    {
        var reader = await AcquireAsync("read", "ann", options: Lasting with { Mode = LockMode.Upgradeable });
        _refusal = static () => new UnauthorizedAccessException();
        RequestContext.Set(Request, "bob");

        await Assert.ThrowsAsync<UnauthorizedAccessException>(() => reader.TryUpgradeAsync(TimeSpan.Zero).Soon());
    }

    [Fact]
    public async Task Renewal_WhoseRejectionLooksLikeAnOutage_SucceedsAtTheThirdAttempt()
    {
        var handle = await AcquireAsync("k", "ann");
        _refusal = static () => new SiloUnavailableException();

        await Assert.ThrowsAsync<LockUnavailableException>(() => handle.RenewAsync().AsTask());
        await Assert.ThrowsAsync<LockUnavailableException>(() => handle.RenewAsync().AsTask());
        await handle.RenewAsync();
    }

    [Fact]
    public async Task Locks_OfEndedRequestsAndOfNone_AreAllKeptAndReturnToOneBatch()
    {
        var handles = await Task.WhenAll(
            Enumerable.Range(0, 200).Select(at => AcquireAsync($"k{at}", at % 2 == 0 ? "ann" : null)));
        _refusal = static () => new TimeoutException("The deadline has passed.");

        await RenewAsync(handles);
        _sent.Clear();
        await RenewAsync(handles);

        Assert.Equal(RenewMany, Assert.Single(_sent).Method);
    }

    [Fact]
    public async Task Batch_OfSeveralCallers_HasTheContextOfNone()
    {
        ILockHandle[] handles = [await AcquireAsync("a", "ann", "ann"), await AcquireAsync("b", "bob", "bob")];
        _sent.Clear();

        await RenewAsync(handles);

        Assert.Equal((RenewMany, null, null), Assert.Single(_sent));
    }

    [Fact]
    public async Task PushedGrant_HasOnlyTheEntriesThatItsWaiterSent()
    {
        var held = await AcquireAsync("k", "ann", options: Lasting with { Holder = "ann" });
        var waiting = AcquireAsync("k", "bob");
        await _listens.Task.Soon();

        await held.DisposeAsync();

        await using var next = await waiting.Soon();
        Assert.Contains(Request, _pushedEntries!);
        Assert.DoesNotContain(AddedBySilo, _pushedEntries!);
    }

    private async Task CheckRequestAsync(IIncomingGrainCallContext context)
    {
        if (context.IsLockActorsCall() && RequestContext.Get(Request) is { } caller)
        {
            RequestContext.Set(AddedBySilo, _refusal is { } refusal ? throw refusal() : caller);
        }

        await context.Invoke();
        if (context.Result is AcquireResult && context.Request.GetArgument(0) is AcquireCall { Observer: not null })
        {
            _listens.TrySetResult();
        }
    }

    private Task ReadScope(IOutgoingGrainCallContext context)
    {
        if (context.IsLockActorsCall())
        {
            _sent.Enqueue((context.MethodName, RequestContext.Get(Request), Scope.Value));
            ObjectDisposedException.ThrowIf(Scope.Value is not null && _refusal is not null, typeof(IServiceProvider));
            if (_needsScope && Scope.Value is null)
            {
                throw new UnauthorizedAccessException("The call has no tenant.");
            }
        }

        return context.Invoke();
    }

    private Task RecordPush(IIncomingGrainCallContext context)
    {
        _pushedEntries = context.IsLockActorsCall() ? [.. RequestContext.Keys] : _pushedEntries;
        return context.Invoke();
    }

    private async Task<ILockHandle> AcquireAsync(
        string key, string? entry, string? scope = null, AcquireOptions? options = null)
    {
        Scope.Value = scope;
        if (entry is not null)
        {
            RequestContext.Set(Request, entry);
        }

        return await _locks.AcquireAsync(key, options ?? Lasting);
    }

    /// <summary>Lets the next renewal of each lease become due, and requires that it succeeds.</summary>
    private async Task RenewAsync(params ILockHandle[] handles)
    {
        _clock.Pause(Lasting.Ttl / 3);
        _clock.FireDue();
        await Poll.UntilAsync(
            () => _log.All.Count > 0 || handles.All(static handle => handle.ValidFor > Lasting.Ttl * 0.7),
            "renewals",
            Patience);
        Assert.Empty(_log.All);
    }
}

using LockActors.Client;
using LockActors.Client.Orleans;
using LockActors.Contracts;
using LockActors.TestKit;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace LockActors.Grains.Tests;

/// <summary>Locks in a cluster whose call filter wants a tenant in the request context. The client's clock is
/// simulated, so a test decides when renewals are due.</summary>
public sealed class CallFilterTests : IAsyncLifetime, IDisposable
{
    private const string Renew = nameof(ILockGrain.RenewAsync);
    private const string Release = nameof(ILockGrain.ReleaseAsync);

    private static readonly TimeSpan Patience = ApplicationCluster.Patience;
    private static readonly AcquireOptions Lasting = new() { Ttl = TimeSpan.FromMinutes(9), Wait = Patience };
    private static readonly AsyncLocal<string?> SignedIn = new();

    private readonly TenantFilter _filter = new();
    private readonly SimClock _clock = new();
    private readonly LogLines _log = new(LogLevel.Warning);
    private ApplicationCluster _cluster = null!;
    private OrleansLockService _service = null!;
    private LockClient _locks = null!;

    public async Task InitializeAsync()
    {
        _cluster = await ApplicationCluster.StartAsync(
            [true, true],
            silo => silo.AddIncomingGrainCallFilter(_filter),
            client => client.AddIncomingGrainCallFilter(_filter).AddOutgoingGrainCallFilter(AddSignedInTenant));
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
    [InlineData(1)]
    [InlineData(30)]
    public async Task Renewals_OfPermitsOfDifferentTenants_PassTheFilterInOneBatch(int count)
    {
        _filter.Exempt = nameof(ILockRenewalGrain.RenewManyAsync);
        var tenants = Enumerable.Range(0, count).Select(static number => $"tenant-{number}").ToArray();
        var handles = await Task.WhenAll(
            tenants.Select(tenant => AcquireAsync(tenant, "pool", Lasting with { Limit = 30 })));

        await RenewAsync(handles);

        Assert.Equal(tenants.Order(), _filter.TenantsOf(Renew, "pool").Order());
        Assert.Equal(
            count == 1 ? 0 : 1,
            _filter.Admitted.Count(static call => call.Method == nameof(ILockRenewalGrain.RenewManyAsync)));
        Assert.Empty(_log.All);
    }

    [Fact]
    public async Task Renewal_WhoseTenantComesFromAnOutgoingFilter_PassesTheFilter()
    {
        SignedIn.Value = "ann";
        var handle = await _locks.AcquireAsync("k", Lasting);
        SignedIn.Value = null;

        await RenewAsync([handle]);

        Assert.Equal("ann", Assert.Single(_filter.TenantsOf(Renew, "k")));
    }

    /// <summary>Release 0.6 passed such a filter by sending the batch in the context of one of its holders.</summary>
    [Fact]
    public async Task Renewals_WhoseBatchIsRejectedWithoutATenant_AreSentSinglyFromThenOn()
    {
        ILockHandle[] handles = [await AcquireAsync("ann", "a"), await AcquireAsync("bob", "b")];

        await RenewAsync(handles);

        Assert.Equal("ann", Assert.Single(_filter.TenantsOf(Renew, "a")));
        Assert.Equal("bob", Assert.Single(_filter.TenantsOf(Renew, "b")));
        await Poll.UntilAsync(() => _service.MaxRenewals == 1, "the end of batching", Patience);
        Assert.Empty(_log.All);
    }

    [Theory]
    [InlineData("ann", "bob")]
    [InlineData("bob", "ann")]
    public async Task Renewal_ThatTheFilterRejects_LosesOnlyItsOwnLockAndNamesTheException(string kept, string lost)
    {
        var handles = new Dictionary<string, ILockHandle>
        {
            ["ann"] = await AcquireAsync("ann", "ann"),
            ["bob"] = await AcquireAsync("bob", "bob"),
        };
        _filter.Suspended.Add(lost);

        await RenewAsync([handles[kept]]);
        await Poll.UntilAsync(() => _log.All.Any(static line => line.Contains("stays held")), "a failure", Patience);
        _clock.Advance(Lasting.Ttl * 2 / 3);

        var cause = $"UnauthorizedAccessException: Tenant '{lost}' may not call";
        var error = await Assert.ThrowsAsync<LockLostException>(async () => await handles[lost].RenewAsync());
        Assert.Contains(cause, error.Message, StringComparison.Ordinal);
        Assert.Contains(cause, Assert.Single(_log.All, static line => line.Contains("is lost")));
        Assert.True(handles[kept].IsHeld);
    }

    [Fact]
    public async Task Grant_ThatAnotherTenantsReleaseCauses_IsPushedAndConfirmedForTheWaiter()
    {
        var held = await AcquireAsync("ann", "k", Lasting with { Holder = "ann" });
        var waiting = AcquireAsync("bob", "k");
        await UntilAdmittedAsync(nameof(ILockGrain.AcquireAsync), "k", count: 3);

        await held.DisposeAsync();

        await using var next = await waiting.Soon();
        Assert.Equal("bob", Assert.Single(_filter.TenantsOf(nameof(ILockObserver.OnGrantedAsync), "k")));

        // This client's clock differs from the silos', so its first grant is provisional too.
        Assert.Equal<string?>(["ann", "bob"], _filter.TenantsOf(nameof(ILockGrain.ConfirmAsync), "k").AsEnumerable());
    }

    [Fact]
    public async Task DeadlockQuery_OfACallerThatChangedItsTenant_ReachesEachLockWithItsOwnTenant()
    {
        await using var blocker = await AcquireAsync("bob", "second", Lasting with { Holder = "blocker" });
        RequestContext.Set(TenantFilter.Entry, "ann");
        await using var first = await _locks.AcquireAsync("first", Lasting);
        var waiting = AcquireAsync("bob", "second");

        _clock.Advance(0.25);

        await UntilAdmittedAsync(nameof(ILockWaitsGrain.BlockersOfAsync), "second");
        await UntilAdmittedAsync(nameof(ILockWaitsGrain.NoteAsync), "first");
        Assert.Equal("ann", Assert.Single(_filter.TenantsOf(nameof(ILockWaitsGrain.NoteAsync), "first")));
        Assert.Equal("bob", Assert.Single(_filter.TenantsOf(nameof(ILockWaitsGrain.BlockersOfAsync), "second")));
        Assert.False(waiting.IsCompleted);
    }

    [Fact]
    public async Task Recall_ByAnotherTenant_IsSentAndAnsweredForTheTenantThatCachedTheLease()
    {
        await (await AcquireAsync("ann", "k", Lasting with { KeepIdle = TimeSpan.FromSeconds(10) })).DisposeAsync();

        await using var next = await TenantFilter.AsAsync(
            "bob", () => _cluster.Client.GetGrain<ILockGrain>("k").AcquireAsync(Patience));

        var recalls = _filter.Admitted.Where(static call => call.Method == nameof(ILockObserver.OnRecalledAsync));
        Assert.Equal("ann", Assert.Single(recalls.Select(static call => call.Tenant).Distinct()));
        Assert.Equal("ann", Assert.Single(_filter.TenantsOf(Release, "k")));
    }

    [Fact]
    public async Task Renewal_AfterALocalHandOff_HasTheTenantOfTheNewHolder()
    {
        var first = await AcquireAsync("ann", "k");
        var waiting = AcquireAsync("bob", "k");
        await first.DisposeAsync();

        await RenewAsync([await waiting.Soon()]);

        Assert.Empty(_filter.TenantsOf(Release, "k"));
        Assert.Equal("bob", Assert.Single(_filter.TenantsOf(Renew, "k")));
    }

    [Theory]
    [InlineData(null, "ann")]
    [InlineData("bob", "bob")]
    public async Task Release_HasTheTenantOfItsCallerOrElseThatOfTheAcquire(string? caller, string expected)
    {
        var handle = await AcquireAsync("ann", "k");

        Assert.True(await (caller is null
            ? handle.ReleaseAsync().Soon()
            : TenantFilter.AsAsync(caller, () => handle.ReleaseAsync())));

        Assert.Equal(expected, Assert.Single(_filter.TenantsOf(Release, "k")));
    }

    [Fact]
    public async Task Release_ThatMinHoldDelays_HasTheTenant()
    {
        var handle = await AcquireAsync("ann", "k", Lasting with { MinHold = TimeSpan.FromMinutes(1) });
        await handle.DisposeAsync().AsTask().Soon();

        _clock.Advance(61);

        await UntilAdmittedAsync(Release, "k");
        Assert.DoesNotContain(_filter.Rejected, static call => call.Key == "k");
    }

    [Fact]
    public async Task Release_AtTheEndOfAnActivation_HasTheTenantOfTheAcquire()
    {
        var holder = _cluster.Client.GetGrain<IHolderGrain>("holder");
        var handle = await TenantFilter.AsAsync<ILockHandle>("ann", () => new(HolderGrain.RunAsync(
            holder,
            services => services.GetRequiredService<IGrainFactory>().GetGrain<ILockGrain>("k")
                .AcquireAsync(Lasting, default))));

        RequestContext.Set(TenantFilter.Entry, "bob");
        await holder.DeactivateAsync();

        await UntilAdmittedAsync(Release, "k");
        Assert.Equal("ann", Assert.Single(_filter.TenantsOf(Release, handle.Key.Value)));
    }

    private static Task AddSignedInTenant(IOutgoingGrainCallContext context)
    {
        if (SignedIn.Value is { } tenant)
        {
            RequestContext.Set(TenantFilter.Entry, tenant);
        }

        return context.Invoke();
    }

    private Task<ILockHandle> AcquireAsync(string tenant, string key, AcquireOptions? options = null) =>
        TenantFilter.AsAsync(tenant, () => _locks.AcquireAsync(key, options ?? Lasting));

    /// <summary>Lets the first renewal of each lease become due, and waits until it has succeeded.</summary>
    private Task RenewAsync(ILockHandle[] handles)
    {
        _clock.Advance(Lasting.Ttl / 3);
        return Poll.UntilAsync(() => handles.All(handle => handle.ValidFor > Lasting.Ttl * 0.7), "renewals", Patience);
    }

    private Task UntilAdmittedAsync(string method, string key, int count = 1) =>
        Poll.UntilAsync(() => _filter.TenantsOf(method, key).Length >= count, method, Patience);
}

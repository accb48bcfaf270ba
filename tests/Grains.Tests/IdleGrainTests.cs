using LockActors.Actors;
using LockActors.Client.Orleans;
using LockActors.Contracts;
using LockActors.TestKit;
using Microsoft.Extensions.DependencyInjection;
using Orleans.TestingHost;

namespace LockActors.Grains.Tests;

/// <summary>Grains of keys that are out of use, on one silo with a lease store.</summary>
[Trait(TestLength.Name, TestLength.Medium)]
public sealed class IdleGrainTests : IAsyncLifetime
{
    private const string GrainType = "LockActors.Grains.LockGrain,LockActors.Grains";
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan Ttl = LockLimits.Default.MaxTtl;

    private readonly TestCluster _cluster;
    private OrleansLockService? _service;

    public IdleGrainTests()
    {
        var builder = PatientCluster.Builder(1);
        builder.AddSiloBuilderConfigurator<Silo>();
        _cluster = builder.Build();
    }

    private OrleansLockService Service => _service!;

    private SharedLeaseStore Store => _cluster.GetSiloServiceProvider().GetRequiredService<SharedLeaseStore>();

    public async Task InitializeAsync()
    {
        await _cluster.DeployAsync();
        _service = new OrleansLockService(_cluster.Client);
    }

    public async Task DisposeAsync()
    {
        _service?.Dispose();
        await _cluster.StopAllSilosAsync();
        await _cluster.DisposeAsync();
    }

    [Fact]
    public async Task Looks_AndMadeUpLeases_LeaveNoGrain()
    {
        for (var i = 0; i < 50; i++)
        {
            Assert.Equal(LockState.Free, (await Service.GetAsync($"look/{i}")).State);
            Assert.Equal(RenewOutcome.Lost, (await Service.RenewAsync($"renew/{i}", LeaseId.New(), Ttl)).Outcome);
            Assert.Equal(ReleaseOutcome.NotHeld, (await Service.ReleaseAsync($"free/{i}", LeaseId.New())).Outcome);
        }

        await UntilGrainsAsync(0);
    }

    /// <summary>A grain that is there for a call on its way was the first to go, again and again.</summary>
    [Fact]
    public async Task Key_AmongMoreFreeOnesThanKeepTheirGrains_IsGrantedAtOnce()
    {
        var all = await Task.WhenAll(
            Enumerable.Range(0, IdleActorEvictor.Capacity + 100).Select(i => TakeAsync($"free/{i}", Patience)));
        await Task.WhenAll(all.Select(grant => Service.ReleaseAsync(grant.Key, grant.LeaseId).AsTask()));

        for (var i = 0; i < 50; i++)
        {
            var call = new AcquireCall();
            var answer = await _cluster.Client.GetGrain<ILockGrain>($"fresh/{i}").AcquireAsync(call);
            Assert.Equal(LockOutcome.Granted, answer.Outcome);
        }
    }

    [Fact]
    public async Task Keys_ThatWereUsedOnce_LeaveTheirGrainsAndHeldOnesStay()
    {
        var held = await TakeAsync("held");
        for (var i = 0; i < 50; i++)
        {
            var grant = await TakeAsync($"once/{i}");
            Assert.Equal(
                ReleaseOutcome.Released, (await Service.ReleaseAsync($"once/{i}", grant.LeaseId)).Outcome);
        }

        await UntilGrainsAsync(1);
        Assert.Equal(RenewOutcome.Renewed, (await Service.RenewAsync("held", held.LeaseId, Ttl)).Outcome);
        Assert.Equal(ReleaseOutcome.Released, (await Service.ReleaseAsync("held", held.LeaseId)).Outcome);
    }

    [Fact]
    public async Task Key_ThatComesBack_HasAHigherToken()
    {
        var before = await TakeAsync("back");
        await Service.ReleaseAsync("back", before.LeaseId);
        await UntilGrainsAsync(0);

        Assert.True((await TakeAsync("back")).Token > before.Token);
    }

    [Fact]
    public async Task Request_ThatWasCancelledBeforeItCame_IsRefusedWhileItIsRemembered()
    {
        var request = new LockRequest { Id = RequestId.New(), Ttl = Ttl };
        await Service.CancelAsync("late", request.Id);

        Assert.Equal(LockOutcome.Ended, (await Service.AcquireAsync("late", request)).Outcome);
        await UntilGrainsAsync(0);
    }

    [Fact]
    public async Task Renewal_OfALeaseThatTheStoreAloneKnows_FindsIt()
    {
        var lease = LeaseId.New();
        Store["stored"].Apply(
            new()
            {
                Verb = Engine.StoreVerb.Place,
                Lease = lease,
                Token = new FencingToken(7),
                Ttl = Ttl,
                Request = RequestId.New(),
            },
            TimeProvider.System.Monotonic());

        Assert.Equal(LockState.Held, (await Service.GetAsync("stored")).State);
        Assert.Equal(RenewOutcome.Renewed, (await Service.RenewAsync("stored", lease, Ttl)).Outcome);
        Assert.Equal(ReleaseOutcome.Released, (await Service.ReleaseAsync("stored", lease)).Outcome);
    }

    /// <summary>What a client of older silos goes by, when it renews many leases.</summary>
    [Fact]
    public void Grain_ThatNoSiloHas_IsAnArgumentException() =>
        Assert.Throws<ArgumentException>(() => _cluster.Client.GetGrain<INoSiloHasIt>(0));

    private async Task<LockGrant> TakeAsync(LockKey key, TimeSpan wait = default)
    {
        var reply = await Service.AcquireAsync(key, new LockRequest { Id = RequestId.New(), Ttl = Ttl, Wait = wait });
        Assert.Equal(LockOutcome.Granted, reply.Outcome);
        return reply.Grant!;
    }

    private Task UntilGrainsAsync(int count)
    {
        var management = _cluster.Client.GetGrain<IManagementGrain>(0);
        return Poll.UntilAsync(
            async () => (await management.GetSimpleGrainStatistics())
                .Where(found => found.GrainType == GrainType).Sum(found => found.ActivationCount) == count,
            $"{count} lock grains",
            Patience);
    }

    private sealed class Silo : ISiloConfigurator
    {
        public void Configure(ISiloBuilder siloBuilder)
        {
            var store = new SharedLeaseStore(TimeProvider.System);
            siloBuilder.Services.AddSingleton(store);
            siloBuilder.AddLockGrains(options =>
            {
                options.Store = store;
                options.IdleAfter = TimeSpan.FromSeconds(3);
            });
        }
    }

    public interface INoSiloHasIt : IGrainWithIntegerKey;
}

using System.Collections.Concurrent;
using System.Diagnostics.CodeAnalysis;
using LockActors.Client.Orleans;
using LockActors.Contracts;
using LockActors.TestKit;
using Microsoft.Extensions.DependencyInjection;
using Orleans.GrainDirectory;
using Orleans.Metadata;
using Orleans.Runtime.GrainDirectory;
using Orleans.TestingHost;

namespace LockActors.Grains.Tests;

/// <summary>One silo gets no answer to its lookups of lock grains, although it answers every ping. Orleans holds its
/// calls of those grains meanwhile, and the calls of the clients that use it as a gateway.</summary>
public sealed class StalledLookupTests : IAsyncLifetime
{
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(2);
    private static readonly TimeSpan Ttl = TimeSpan.FromMinutes(5);

    private readonly ConcurrentDictionary<GrainId, GrainAddress> _entries = new();
    private readonly TaskCompletionSource _stall = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly SharedLeaseStore _store = new(TimeProvider.System);
    private readonly InProcessTestCluster _cluster;
    private volatile SiloAddress? _stalled;
    private int _stalledLookups;

    public StalledLookupTests() => _cluster = PatientCluster.InProcessBuilder(2).ConfigureSilo((_, silo) =>
    {
        silo.AddLockGrains(options => options.Store = _store).Services.AddSingleton<IGrainDirectoryResolver>(
            services => new Directory(this, services.GetRequiredService<ILocalSiloDetails>().SiloAddress));
    }).Build();

    public Task InitializeAsync() => _cluster.DeployAsync();

    public async Task DisposeAsync()
    {
        _stall.SetResult();
        await _cluster.DisposeAsync();
    }

    /// <summary>A client has a fixed gateway for each key, so it needs many keys to meet the stalled silo.</summary>
    [Theory]
    [InlineData(true, 1)]
    [InlineData(false, 24)]
    public async Task Lock_IsAcquiredAndRenewedThroughAnotherSilo(bool isCallerTheSilo, int keys)
    {
        _stalled = _cluster.Silos[1].SiloAddress;
        using var healthy = new OrleansLockService(GrainsOf(_cluster.Silos[0]));
        using var caller = new OrleansLockService(isCallerTheSilo ? GrainsOf(_cluster.Silos[1]) : _cluster.Client);

        await Task.WhenAll(Enumerable.Range(0, keys).Select(async number =>
        {
            LockKey key = $"k{number}";
            var request = new LockRequest { Id = RequestId.New(), Mode = LockMode.Shared, Ttl = Ttl, Wait = Patience };
            var lease = (await healthy.AcquireAsync(key, request)).Grant!.LeaseId;

            var second = await caller.AcquireAsync(key, request with { Id = RequestId.New() });

            Assert.Equal(LockOutcome.Granted, second.Outcome);
            await Poll.UntilAsync(
                async () => (await caller.RenewAsync(key, lease, Ttl)).Outcome == RenewOutcome.Renewed,
                "a renewal",
                Patience);
        }));

        Assert.True(Volatile.Read(ref _stalledLookups) > 0);
    }

    private static IGrainFactory GrainsOf(InProcessSiloHandle silo) =>
        silo.ServiceProvider.GetRequiredService<IGrainFactory>();

    private sealed class Directory(StalledLookupTests test, SiloAddress silo) : IGrainDirectoryResolver, IGrainDirectory
    {
        public bool TryResolveGrainDirectory(
            GrainType grainType,
            GrainProperties? properties,
            [NotNullWhen(true)] out IGrainDirectory? grainDirectory) =>
            (grainDirectory = grainType == LockGrainTypes.LockType ? this : null) is not null;

        public async Task<GrainAddress?> Lookup(GrainId grainId)
        {
            if (silo.Equals(test._stalled))
            {
                Interlocked.Increment(ref test._stalledLookups);
                await test._stall.Task;
            }

            return test._entries.GetValueOrDefault(grainId);
        }

        public Task<GrainAddress?> Register(GrainAddress address) =>
            Task.FromResult<GrainAddress?>(test._entries.GetOrAdd(address.GrainId, address));

        public Task Unregister(GrainAddress address) =>
            Task.FromResult(test._entries.TryRemove(new(address.GrainId, address)));

        public Task UnregisterSilos(List<SiloAddress> siloAddresses) => Task.CompletedTask;
    }
}

using LockActors.Client;
using LockActors.Client.Orleans;
using LockActors.Contracts;
using LockActors.Grains;
using LockActors.Redis;
using LockActors.TestKit;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Orleans.Configuration;
using Orleans.TestingHost;
using StackExchange.Redis;

namespace LockActors.Conformance.Orleans;

/// <summary>Three silos with lock grains, or one alone that keeps leases in its memory, and a client, over TCP on
/// loopback.</summary>
/// <param name="masters">How many Redis masters keep the leases; none for one silo alone.</param>
/// <param name="inGrainStorage">Whether the silos keep leases in Orleans' grain storage on that Redis. Default:
/// false.</param>
public abstract class ClusterFixture(int masters, bool inGrainStorage = false) : IAsyncLifetime
{
    private const string MastersSetting = "conformance-masters";
    private const string StorageSetting = "conformance-storage";

    /// <summary>Silo configurators are created by reflection, so all clusters share one log.</summary>
    private static readonly LogLines SiloLog = new(LogLevel.Warning);

    private RedisServer[] _servers = [];
    private TestCluster? _cluster;
    private OrleansLockService? _service;

    /// <summary>The client's way to the silos.</summary>
    public ILockService Service => _service ?? throw new InvalidOperationException("The cluster has not started.");

    /// <summary>Why the tests are skipped; null when they run.</summary>
    public string? WhyMissing => masters > 0 ? RedisServer.WhyMissing : null;

    /// <summary>Whether cases call the handle overloads of <see cref="ILockGrain"/> inside a grain, or on the client.
    /// </summary>
    protected virtual bool CallsFromAGrain => false;

    /// <inheritdoc/>
    public async Task InitializeAsync()
    {
        if (WhyMissing is not null)
        {
            return;
        }

        _servers = await Task.WhenAll(Enumerable.Range(0, masters).Select(_ => RedisServer.StartAsync()));
        var builder = new TestClusterBuilder((short)(masters > 0 ? 3 : 1));
        builder.Options.ConnectionTransport = ConnectionTransportType.TcpSocket;
        builder.Properties[MastersSetting] = string.Join(';', _servers.Select(server => server.EndPoint));
        builder.Properties[StorageSetting] = $"{inGrainStorage}";
        builder.AddSiloBuilderConfigurator<Silo>().AddClientBuilderConfigurator<ClusterClient>();
        _cluster = builder.Build();
        await _cluster.DeployAsync();
        _service = new OrleansLockService(_cluster.Client);
    }

    /// <inheritdoc/>
    public async Task DisposeAsync()
    {
        _service?.Dispose();
        if (_cluster is not null)
        {
            await _cluster.StopAllSilosAsync();
            await _cluster.DisposeAsync();
        }

        foreach (var server in _servers)
        {
            await server.DisposeAsync();
        }
    }

    /// <summary>What a test works with.</summary>
    public async Task<ServiceUnderTest> SubjectAsync()
    {
        Skip.If(WhyMissing is not null, WhyMissing);
        var caller = CallsFromAGrain ? await CallerGrain.ActivateAsync(_cluster!.Client) : null;
        return new Subject(Service, inGrainStorage ? [] : _servers, _cluster!.Client, caller);
    }

    /// <summary>A slow machine must not make a release or a handshake give up.</summary>
    private static void BePatient(IServiceCollection services) => services
        .Configure<LockClientOptions>(static options => options.CleanupTimeout = TimeSpan.FromMinutes(1))
        .Configure<ConnectionOptions>(static options => options.OpenConnectionTimeout = TimeSpan.FromMinutes(1));

    /// <summary>The other instance is a process that uses the cluster's Redis directly.</summary>
    private sealed class Subject(ILockService service, RedisServer[] masters, IGrainFactory client, CallerGrain? caller)
        : RealTimeSubject
    {
        public override ILockService Service => service;

        public override Func<LockKey, AcquireOptions, ValueTask<ILockHandle?>> TryAcquireOtherwise => caller is null
            ? (key, options) => client.GetGrain<ILockGrain>(key.Value).TryAcquireAsync(options)
            : caller.TryAcquireAsync;

        public override bool IsFirstClientAGrain => caller is not null;

        public override IEnumerable<string> Warnings => base.Warnings.Concat(SiloLog.All);

        public override bool SharesReaders => masters.Length == 1;

        public override bool HasQueueInStore => masters.Length == 1;

        public override ILockService? ConnectToOtherInstance() => masters.Length == 0
            ? null
            : StartService(Own(RedisLeaseStores.Create(
                RedisSubject.Options(masters.Select(static master => master.EndPoint)),
                LivedTimeProvider.Instance,
                Log)));
    }

    private sealed class ClusterClient : IClientBuilderConfigurator
    {
        public void Configure(IConfiguration configuration, IClientBuilder clientBuilder) =>
            BePatient(clientBuilder.Services);
    }

    private sealed class Silo : ISiloConfigurator
    {
        public void Configure(ISiloBuilder siloBuilder)
        {
            BePatient(siloBuilder.Services);

            // Orleans warns of each turn that a busy machine delays.
            siloBuilder.ConfigureLogging(
                static logging => logging.AddProvider(SiloLog).AddFilter<LogLines>("Orleans", LogLevel.Error));
            var masters = siloBuilder.Configuration[MastersSetting] ?? "";
            if (siloBuilder.Configuration[StorageSetting] == bool.TrueString)
            {
                siloBuilder
                    .AddRedisGrainStorage("leases", storage => storage.ConfigurationOptions =
                        ConfigurationOptions.Parse($"{masters},{PatientRedis.Words}"))
                    .AddLockGrains(static options => options.Limits = RedisSubject.Limits)
                    .StoreIn("leases", new GrainStorageOptions { CallTimeout = TimeSpan.FromSeconds(10) });
                return;
            }

            if (masters.Length > 0)
            {
                siloBuilder.Services.AddRedisLeaseStore(RedisSubject.Options(masters.Split(';')));
            }

            siloBuilder.AddLockGrains(static options => options.Limits = RedisSubject.Limits);
        }
    }
}

using LockActors.TestKit;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Orleans.Runtime.Placement;
using Orleans.TestingHost;

namespace LockActors.Grains.Tests;

/// <summary>A cluster that was not made for locks: a test chooses its filters, and which of its silos host lock grains.
/// </summary>
internal sealed class ApplicationCluster : IAsyncDisposable
{
    public static readonly TimeSpan Patience = TimeSpan.FromMinutes(1);

    private readonly SharedLeaseStore _store = new(TimeProvider.System);
    private readonly InProcessTestCluster _cluster;
    private bool _nextHostsLocks;

    private ApplicationCluster(Action<ISiloBuilder>? configureSilo, Action<IClientBuilder>? configureClient)
    {
        var builder = PatientCluster.InProcessBuilder(silos: 0);
        builder.Options.AssumeHomogenousSilosForTesting = false;
        builder.Options.InitializeClientOnDeploy = false;
        builder.Options.ConfigureFileLogging = false;
        builder.ConfigureHost(host => host.Logging.AddProvider(Warnings).AddFilter<LogLines>(
            static (category, _) => category?.StartsWith("LockActors", StringComparison.Ordinal) == true));
        builder.ConfigureClient(client => configureClient?.Invoke(client));
        builder.ConfigureSilo((_, silo) =>
        {
            if (_nextHostsLocks)
            {
                silo.AddLockGrains(Configure);
            }

            configureSilo?.Invoke(silo);
            silo.Services.AddHostedService<GrainDirectoryCleanup>();
        });
        _cluster = builder.Build();
    }

    /// <summary>The warnings of LockActors in the client and all silos.</summary>
    public LogLines Warnings { get; } = new(LogLevel.Warning);

    public IClusterClient Client => _cluster.Client;

    public IReadOnlyList<InProcessSiloHandle> Silos => _cluster.Silos;

    /// <param name="hostsLocks">For each silo, whether it calls <c>AddLockGrains</c>.</param>
    public static async Task<ApplicationCluster> StartAsync(
        bool[] hostsLocks,
        Action<ISiloBuilder>? silo = null,
        Action<IClientBuilder>? client = null,
        bool hasClient = true)
    {
        var cluster = new ApplicationCluster(silo, client);
        try
        {
            foreach (var hosts in hostsLocks)
            {
                await cluster.AddSiloAsync(hosts);
            }

            await (hasClient ? cluster._cluster.InitializeClientAsync() : Task.CompletedTask);
            return cluster;
        }
        catch
        {
            await cluster.DisposeAsync();
            throw;
        }
    }

    /// <summary>Makes a call that activates its grains on one silo.</summary>
    public static async Task<T> PlacedOnAsync<T>(SiloHandle silo, Func<ValueTask<T>> call)
    {
        RequestContext.Set(IPlacementDirector.PlacementHintKey, silo.SiloAddress);
        return await call();
    }

    /// <summary>Starts a silo, and waits until each silo knows the grains of all silos.</summary>
    public async Task<InProcessSiloHandle> AddSiloAsync(bool hostsLocks)
    {
        _nextHostsLocks = hostsLocks;
        var added = await _cluster.StartAdditionalSiloAsync();
        var active = _cluster.GetActiveSilos().ToList();
        await Poll.UntilAsync(
            () => active.All(silo => active.All(other => silo.ServiceProvider
                .GetRequiredService<IClusterManifestProvider>().Current.Silos.ContainsKey(other.SiloAddress))),
            "the grain manifests",
            Patience);
        return added;
    }

    public Task StopAsync(InProcessSiloHandle silo) => _cluster.StopSiloAsync(silo);

    public Task KillAsync(InProcessSiloHandle silo) => _cluster.KillSiloAsync(silo);

    public ValueTask DisposeAsync() => _cluster.DisposeAsync();

    private void Configure(LockGrainOptions options)
    {
        options.Store = _store;

        // On a busy machine, silos and their client may be paused for longer than a waiter may be silent.
        options.Limits = LockLimits.Default with
        {
            ConfirmWindow = TimeSpan.FromSeconds(30),
            LivenessWindow = TimeSpan.FromMinutes(2),
        };
    }
}

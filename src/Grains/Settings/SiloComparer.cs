using System.Collections.Concurrent;
using LockActors.Contracts;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Orleans.Runtime.Placement;

namespace LockActors.Grains;

/// <summary>Compares the settings and the lease store of another silo with those of this one.</summary>
internal sealed class SiloComparer(
    IOptions<LockGrainOptions> options,
    IClusterManifestProvider manifests,
    IGrainFactory grains,
    StandbyReferences references,
    SharedStoreProbe probe,
    StoreMismatches mismatches,
    ILoggerFactory logs,
    [FromKeyedServices(TimeProviderNames.Membership)] TimeProvider time)
{
    /// <summary>One probe can fail because the two silos saw a failover at different moments.</summary>
    private const int ProbesForProof = 2;

    private static readonly GrainType SettingsType = GrainType.Create(LockGrainTypes.Settings);
    private static readonly RetryBackoff Backoff = new(TimeSpan.FromMilliseconds(500), TimeSpan.FromMinutes(1));

    /// <summary>Keeps a silo that hangs from delaying the probes of the other silos.</summary>
    private static readonly TimeSpan FindTimeout = TimeSpan.FromSeconds(5);

    /// <summary>The pauses before a rejected comparison is repeated. A filter may reject calls only while its silo
    /// starts.</summary>
    private static readonly TimeSpan[] PausesAfterRejection =
        [TimeSpan.FromSeconds(5), TimeSpan.FromSeconds(30), TimeSpan.FromMinutes(5)];

    private readonly ILogger _log = logs.CreateLogger("LockActors.Grains");
    private readonly ConcurrentDictionary<SiloAddress, bool> _sharing = new();

    /// <summary>Whether a call filter has probably rejected a comparison, and so rejects calls without a caller.
    /// </summary>
    public bool WasRejected { get; private set; }

    /// <summary>Whether a silo has shown that it reaches this silo's store, or a majority of its masters.</summary>
    public bool SharesStoreWith(SiloAddress other) => _sharing.ContainsKey(other);

    /// <summary>Compares until the result is certain, and keeps a mismatch reported until it is cancelled.</summary>
    /// <param name="cancellationToken">Signals that either silo has left the cluster.</param>
    public async Task CompareAsync(SiloAddress other, CancellationToken cancellationToken)
    {
        RequestContext.Set(IPlacementDirector.PlacementHintKey, other);
        for (var attempt = 0;
            !await TryCompareAsync(other, isRetry: attempt > 0, cancellationToken).ConfigureAwait(false)
                && attempt < PausesAfterRejection.Length;
            attempt++)
        {
            await Task.Delay(PausesAfterRejection[attempt], time, cancellationToken).ConfigureAwait(false);
        }
    }

    /// <returns>False if a call was rejected.</returns>
    private async Task<bool> TryCompareAsync(SiloAddress other, bool isRetry, CancellationToken cancellationToken)
    {
        try
        {
            if (await ReadSettingsAsync(other, cancellationToken).ConfigureAwait(false) is { } theirs)
            {
                await CompareAsync(other, theirs, cancellationToken).ConfigureAwait(false);
            }

            return true;
        }
        catch (Exception error) when (!cancellationToken.IsCancellationRequested)
        {
            WasRejected = true;
            if (!isRetry)
            {
                _log.SettingsNotCompared(other.Endpoint, error.Message);
            }

            await CompareStoreAloneAsync(other, cancellationToken).ConfigureAwait(false);

            return false;
        }
        finally
        {
            mismatches.Remove(other);
        }
    }

    /// <summary>Orleans fails calls while a silo that has just joined is not known everywhere.</summary>
    private static async Task<T?> TryCallAsync<T>(Func<Task<T?>> call)
        where T : class
    {
        try
        {
            return await call().ConfigureAwait(false);
        }
        catch (Exception error) when (error is OrleansException or TimeoutException or OperationCanceledException)
        {
            return null;
        }
    }

    private async Task CompareAsync(
        SiloAddress other, Dictionary<string, string> theirs, CancellationToken cancellationToken)
    {
        var own = ClusterWideSettings.Of(options.Value);
        var evidence = ClusterWideSettings.FindOtherStore(own, theirs);
        var probes = evidence is null && theirs.ContainsKey(ClusterWideSettings.FindsLeases)
            && options.Value is { Store.IsDurable: true, IsInTestCluster: false };
        foreach (var (name, value) in own.Where(setting => !probes || setting.Key != ClusterWideSettings.Store))
        {
            if (theirs.GetValueOrDefault(name, value) != value)
            {
                _log.SettingDiffers(name, value, theirs[name], other.Endpoint);
            }
        }

        if (evidence is not null)
        {
            mismatches.Add(other, evidence);
            await Task.Delay(Timeout.InfiniteTimeSpan, time, cancellationToken).ConfigureAwait(false);
        }
        else if (probes)
        {
            await ProbeUntilSharedAsync(other, cancellationToken).ConfigureAwait(false);
        }
        else if (options.Value.IsInTestCluster)
        {
            MarkSharing(other, cancellationToken);
        }
    }

    /// <summary>Compares only the store with that of another silo. Standbys need only the store to be the same, and
    /// call filters do not see its comparison.</summary>
    private async Task CompareStoreAloneAsync(SiloAddress other, CancellationToken cancellationToken)
    {
        if (!HasRouter(other) || SharesStoreWith(other))
        {
            return;
        }

        if (options.Value.IsInTestCluster)
        {
            MarkSharing(other, cancellationToken);
        }
        else if (options.Value.Store.IsDurable)
        {
            await ProbeUntilSharedAsync(other, cancellationToken).ConfigureAwait(false);
        }
    }

    private bool HasRouter(SiloAddress other) => ClusterFeatures.Of(manifests.Current).HasRouter(other);

    private async Task<LeaseSighting?> FindLeaseAsync(SiloAddress other, string key, Guid lease) =>
        WasRejected && HasRouter(other)
            ? await references.ServiceOn<ISiloRouterGrain>(other).FindTestLeaseAsync(key, lease).ConfigureAwait(false)
            : await GrainOf(other).FindLeaseAsync(key, lease).ConfigureAwait(false);

    private void MarkSharing(SiloAddress other, CancellationToken cancellationToken)
    {
        if (_sharing.TryAdd(other, true))
        {
            cancellationToken.Register(() => _sharing.TryRemove(other, out _));
        }
    }

    /// <returns>Null if the silo has no lock grains, or reports no settings.</returns>
    private async Task<Dictionary<string, string>?> ReadSettingsAsync(
        SiloAddress other, CancellationToken cancellationToken)
    {
        for (var attempt = 0; ; attempt++)
        {
            // Orleans ignores a placement hint until it has the manifest of that silo.
            if (manifests.Current.Silos.TryGetValue(other, out var manifest))
            {
                if (!manifest.Grains.ContainsKey(SettingsType))
                {
                    return null;
                }

                if (await TryCallAsync(() => GrainOf(other).GetAsync().AsTask()).ConfigureAwait(false) is { } theirs)
                {
                    return theirs;
                }
            }

            await PauseAsync(attempt, cancellationToken).ConfigureAwait(false);
        }
    }

    /// <summary>Keeps probing after a mismatch, because an operator may correct a proxy or a DNS record.</summary>
    private async Task ProbeUntilSharedAsync(SiloAddress other, CancellationToken cancellationToken)
    {
        for (int attempt = 0, failed = 0; ; attempt++)
        {
            var isShared = await probe.IsSharedAsync(FindAsync, cancellationToken).ConfigureAwait(false);
            if (isShared == true)
            {
                _log.StoreIsShared(other.Endpoint);
                return;
            }

            if (isShared == false && ++failed == ProbesForProof)
            {
                mismatches.Add(other, "a test lease showed that it reaches other servers or another database");
            }

            await PauseAsync(attempt, cancellationToken).ConfigureAwait(false);
        }

        async Task<LeaseSighting?> FindAsync(LockKey key, LeaseId lease)
        {
            var sighting = await TryCallAsync(() => FindLeaseAsync(other, key.Value, lease.ToBits())
                .Observed().WaitAsync(FindTimeout, time, cancellationToken)).ConfigureAwait(false);
            if (2 * sighting?.With > sighting?.Masters)
            {
                MarkSharing(other, cancellationToken);
            }

            return sighting;
        }
    }

    private ISiloSettingsGrain GrainOf(SiloAddress other) =>
        grains.GetGrain<ISiloSettingsGrain>(other.ToParsableString());

    private Task PauseAsync(int attempt, CancellationToken cancellationToken) =>
        Task.Delay(Backoff.Pause(attempt, left: TimeSpan.MaxValue)!.Value, time, cancellationToken);
}

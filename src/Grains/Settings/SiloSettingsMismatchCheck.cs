using LockActors.Contracts;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Orleans.Runtime.Placement;

namespace LockActors.Grains;

/// <summary>Warns when a silo has started whose <see cref="ClusterWideSettings"/> differ from another silo's. It does
/// not stop the silo, because a rolling change of a setting passes through that state.</summary>
internal sealed class SiloSettingsMismatchCheck(
    IOptions<LockGrainOptions> options,
    IClusterMembershipService membership,
    IClusterManifestProvider manifests,
    ILocalSiloDetails silo,
    IGrainFactory grains,
    ILoggerFactory logs,
    [FromKeyedServices(TimeProviderNames.Grains)] TimeProvider time) : ILifecycleParticipant<ISiloLifecycle>
{
    /// <summary>A silo that has just started may not know yet which grains another one hosts. Silos of releases up to
    /// 0.4 never answer.</summary>
    private const int Attempts = 3;

    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(1);

    private readonly ILogger _log = logs.CreateLogger("LockActors.Grains");

    private volatile bool _isStopping;

    public void Participate(ISiloLifecycle lifecycle) =>
        lifecycle.Subscribe(nameof(SiloSettingsMismatchCheck), ServiceLifecycleStage.Active, StartAsync, StopAsync);

    private Task StartAsync(CancellationToken cancellationToken)
    {
        foreach (var member in membership.CurrentSnapshot.Members.Values)
        {
            if (member.Status == SiloStatus.Active && !member.SiloAddress.Equals(silo.SiloAddress))
            {
                BackgroundWork.Run(
                    () => BackgroundWork.Detach(() => Task.Run(() => CompareAsync(member.SiloAddress))),
                    error => OnFailed(member.SiloAddress, error));
            }
        }

        return Task.CompletedTask;
    }

    private Task StopAsync(CancellationToken cancellationToken)
    {
        _isStopping = true;
        return Task.CompletedTask;
    }

    private async Task CompareAsync(SiloAddress other)
    {
        RequestContext.Set(IPlacementDirector.PlacementHintKey, other);
        var grain = grains.GetGrain<ISiloSettingsGrain>(other.ToParsableString());
        for (var attempt = 0; attempt < Attempts && !_isStopping; attempt++)
        {
            if (manifests.Current.IsLockHost(other) == false)
            {
                return;
            }

            if (await grain.GetAsync().ConfigureAwait(false) is { } theirs)
            {
                Report(other, theirs);
                return;
            }

            await Task.Delay(Pause, time).ConfigureAwait(false);
        }
    }

    /// <summary>A silo that does not answer has crashed or is leaving, and its settings no longer matter.</summary>
    private void OnFailed(SiloAddress other, Exception error)
    {
        if (!_isStopping && error is not (OrleansException or TimeoutException or OperationCanceledException))
        {
            _log.SettingsNotCompared(other.Endpoint, error.Message);
        }
    }

    private void Report(SiloAddress other, Dictionary<string, string> theirs)
    {
        foreach (var (name, own) in ClusterWideSettings.Of(options.Value))
        {
            if (theirs.TryGetValue(name, out var value) && value != own)
            {
                _log.SettingDiffers(name, own, value, other.Endpoint);
            }
        }
    }
}

using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;

namespace LockActors.Grains;

/// <summary>Runs the <see cref="SiloComparer"/> for each other silo, from when it is active until it is dead. A
/// difference stops no silo, because a rolling change of a setting passes through that state.</summary>
internal sealed class SiloSettingsMismatchCheck(
    IClusterMembershipService membership, ILocalSiloDetails silo, SiloComparer comparer)
    : ILifecycleParticipant<ISiloLifecycle>, IDisposable
{
    private readonly CancellationTokenSource _stopping = new();
    private readonly Dictionary<SiloAddress, CancellationTokenSource> _compared = [];

    public static void AddTo(IServiceCollection services)
    {
        services.TryAddSingleton<StoreMismatches>();
        services.TryAddSingleton<SharedStoreProbe>();
        services.TryAddSingleton<SiloComparer>();
        services.TryAddEnumerable(
            ServiceDescriptor.Singleton<ILifecycleParticipant<ISiloLifecycle>, SiloSettingsMismatchCheck>());
    }

    public void Participate(ISiloLifecycle lifecycle) =>
        lifecycle.Subscribe(nameof(SiloSettingsMismatchCheck), ServiceLifecycleStage.Active, StartAsync, StopAsync);

    public void Dispose() => _stopping.Dispose();

    /// <summary>Each failure that matters is logged by the comparer. The rest are cancellations.</summary>
    private static void Start(Func<Task> work) => _ = BackgroundWork.Detach(() => Task.Run(work)).Observed();

    private Task StartAsync(CancellationToken cancellationToken)
    {
        var stoppingToken = _stopping.Token;
        Start(() => FollowMembersAsync(stoppingToken));
        return Task.CompletedTask;
    }

    private Task StopAsync(CancellationToken cancellationToken) => _stopping.CancelAsync();

    private async Task FollowMembersAsync(CancellationToken stoppingToken)
    {
        await foreach (var snapshot in membership.MembershipUpdates.WithCancellation(stoppingToken)
            .ConfigureAwait(false))
        {
            foreach (var (other, left) in _compared.Where(one => HasLeft(snapshot, one.Key)).ToList())
            {
                _compared.Remove(other);
                await left.CancelAsync().ConfigureAwait(false);
                left.Dispose();
            }

            foreach (var other in snapshot.Members.Values.Where(IsNew).Select(static member => member.SiloAddress))
            {
                _compared[other] = CancellationTokenSource.CreateLinkedTokenSource(stoppingToken);
                var leftToken = _compared[other].Token;
                Start(() => comparer.CompareAsync(other, leftToken));
            }
        }
    }

    /// <summary>A silo that is shutting down still serves locks.</summary>
    private static bool HasLeft(ClusterMembershipSnapshot snapshot, SiloAddress other) =>
        snapshot.GetSiloStatus(other) is SiloStatus.Dead or SiloStatus.None;

    private bool IsNew(ClusterMember member) => member.Status == SiloStatus.Active
        && !member.SiloAddress.Equals(silo.SiloAddress) && !_compared.ContainsKey(member.SiloAddress);
}

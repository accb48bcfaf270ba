using System.Collections.Immutable;
using System.Diagnostics.CodeAnalysis;
using System.Threading.Channels;
using Orleans.Metadata;

namespace LockActors.Simulation.Swarm;

/// <summary>What one silo knows of the membership.</summary>
internal sealed class MembershipView(SiloProcess silo) : IClusterMembershipService, ISiloStatusOracle
{
    private readonly Channel<ClusterMembershipSnapshot> _updates = Channel.CreateUnbounded<ClusterMembershipSnapshot>();
    private readonly List<ISiloStatusListener> _listeners = [];

    public ClusterMembershipSnapshot CurrentSnapshot { get; private set; } =
        new(ImmutableDictionary<SiloAddress, ClusterMember>.Empty, new(0));

    /// <summary>The product has only one reader.</summary>
    public IAsyncEnumerable<ClusterMembershipSnapshot> MembershipUpdates => _updates.Reader.ReadAllAsync();

    public SiloStatus CurrentStatus => CurrentSnapshot.GetSiloStatus(SiloAddress);

    public string SiloName => silo.Name;

    public SiloAddress SiloAddress => silo.SiloAddress;

    public IEnumerable<SiloProcess> Active => silo.World.Cluster.Silos.Where(IsActive);

    public bool IsActive(SiloProcess other) => GetApproximateSiloStatus(other.SiloAddress) == SiloStatus.Active;

    public void Update(ClusterMembershipSnapshot snapshot, ClusterManifest manifest)
    {
        if (snapshot.Version <= CurrentSnapshot.Version)
        {
            return;
        }

        var changed = snapshot.Members.Values
            .Where(member => GetApproximateSiloStatus(member.SiloAddress) != member.Status).ToList();
        CurrentSnapshot = snapshot;
        silo.Manifests.Current = manifest;
        _updates.Writer.TryWrite(snapshot);
        foreach (var member in changed)
        {
            _listeners.ForEach(listener => listener.SiloStatusChangeNotification(member.SiloAddress, member.Status));
            if (member.Status == SiloStatus.Dead)
            {
                silo.Messages.FailCallsTo(member.SiloAddress);
            }
        }
    }

    public SiloAddress[] GetActiveSilos() => [.. Active.Select(static other => other.SiloAddress)];

    public SiloStatus GetApproximateSiloStatus(SiloAddress siloAddress) =>
        CurrentSnapshot.Members.GetValueOrDefault(siloAddress)?.Status ?? SiloStatus.None;

    public bool IsDeadSilo(SiloAddress silo) => GetApproximateSiloStatus(silo) == SiloStatus.Dead;

    public bool SubscribeToSiloStatusEvents(ISiloStatusListener observer)
    {
        _listeners.Add(observer);
        return true;
    }

    public bool UnSubscribeFromSiloStatusEvents(ISiloStatusListener observer) => _listeners.Remove(observer);

    public ValueTask Refresh(MembershipVersion minimumVersion, CancellationToken cancellationToken) => default;

    public Task<bool> TryKill(SiloAddress siloAddress) => throw new NotSupportedException();

    public Dictionary<SiloAddress, SiloStatus> GetApproximateSiloStatuses(bool onlyActive = false) =>
        throw new NotSupportedException();

    public bool TryGetSiloName(SiloAddress siloAddress, [NotNullWhen(true)] out string? siloName) =>
        throw new NotSupportedException();

    public bool IsFunctionalDirectory(SiloAddress siloAddress) => throw new NotSupportedException();
}

using System.Collections.Immutable;
using Orleans.Metadata;

namespace LockActors.Simulation.Swarm;

/// <summary>The membership table. It never fails, and each silo hears of a change a moment later.</summary>
internal sealed class MembershipTable(World world) : IMembershipTable
{
    private readonly Dictionary<SiloProcess, MembershipEntry> _rows = [];
    private int _version;

    /// <summary>The manifests of the active silos.</summary>
    public ClusterManifest Manifest { get; private set; } = new ManifestProvider().Current;

    /// <param name="declaredBy">The silo that has changed the status. Default: the silo itself.</param>
    public void Set(SiloProcess silo, SiloStatus status, SiloAddress? declaredBy = null)
    {
        if (silo.Status == SiloStatus.Dead)
        {
            return;
        }

        world.Trail?.Add($"{silo} is {status}");
        var now = world.TrueTime.GetUtcNow().UtcDateTime;
        silo.Status = status;
        _rows[silo] = new()
        {
            SiloAddress = silo.SiloAddress,
            Status = status,
            StartTime = now,
            IAmAliveTime = now,
            SuspectTimes = status == SiloStatus.Dead ? [Tuple.Create(declaredBy ?? silo.SiloAddress, now)] : [],
        };
        Publish(silo, isOwnChange: declaredBy is null);
        if (status == SiloStatus.Dead)
        {
            world.Cluster.OnDead(silo);
        }
    }

    public Task<MembershipTableData> ReadAll() => Task.FromResult(
        new MembershipTableData([.. _rows.Values.Select(static row => Tuple.Create(row, ""))], new(0, "")));

    public Task<MembershipTableData> ReadRow(SiloAddress key) => ReadAll();

    public Task InitializeMembershipTable(bool tryInitTableVersion) => throw new NotSupportedException();

    public Task DeleteMembershipTableEntries(string clusterId) => throw new NotSupportedException();

    public Task CleanupDefunctSiloEntries(DateTimeOffset beforeDate) => throw new NotSupportedException();

    public Task<bool> InsertRow(MembershipEntry entry, TableVersion tableVersion) => throw new NotSupportedException();

    public Task<bool> UpdateRow(MembershipEntry entry, string etag, TableVersion tableVersion) =>
        throw new NotSupportedException();

    public Task UpdateIAmAlive(MembershipEntry entry) => throw new NotSupportedException();

    private void Publish(SiloProcess changed, bool isOwnChange)
    {
        var snapshot = new ClusterMembershipSnapshot(
            BySilo(_rows.Keys, static silo => new ClusterMember(silo.SiloAddress, silo.Status, silo.Name)),
            new(++_version));
        var manifest = Manifest = new(
            new(_version, 0), BySilo(world.Cluster.Active, static silo => silo.Classes.Manifest));
        world.Cluster.Clients.ForEach(client => client.Manifests.Current = manifest);
        foreach (var silo in _rows.Keys)
        {
            if (silo == changed && isOwnChange)
            {
                silo.Membership.Update(snapshot, manifest);
            }
            else if (silo.Status != SiloStatus.Dead)
            {
                silo.Node.After(world.Simulator.Between(0.001, 0.05), () => silo.Membership.Update(snapshot, manifest));
            }
        }
    }

    private static ImmutableDictionary<SiloAddress, T> BySilo<T>(
        IEnumerable<SiloProcess> silos, Func<SiloProcess, T> valueOf) =>
        silos.ToImmutableDictionary(static silo => silo.SiloAddress, valueOf);
}

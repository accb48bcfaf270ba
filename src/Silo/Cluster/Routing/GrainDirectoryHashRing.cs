using Microsoft.Extensions.Options;
using Orleans.Configuration;

namespace LockActors.Silo.Cluster.Routing;

/// <summary>Finds the silo that owns a grain's entry in the distributed grain directory of Orleans. A wrong result
/// costs messages and nothing else.</summary>
internal sealed class GrainDirectoryHashRing(IOptions<GrainDirectoryOptions> options)
{
    private Partitions? _partitions;

    /// <summary>Returns the owner, or null if no member is active.</summary>
    public SiloAddress? OwnerOf(ClusterMembershipSnapshot members, GrainId grain)
    {
        var partitions = _partitions;
        if (partitions?.Version != members.Version)
        {
            partitions = PartitionsOf(members);
            _partitions = partitions;
        }

        if (partitions.Starts.Length == 0)
        {
            return null;
        }

        // A partition excludes its start, and the last one wraps around.
        var found = Array.BinarySearch(partitions.Starts, grain.GetUniformHashCode());
        var next = found < 0 ? ~found : found;
        return next == 0 ? partitions.Owners[^1] : partitions.Owners[next - 1];
    }

    private Partitions PartitionsOf(ClusterMembershipSnapshot members)
    {
        var directory = options.Value;
        var sorted = members.Members.Values
            .Where(static member => member.Status == SiloStatus.Active)
            .SelectMany(
                member => directory.GetPartitionBoundaries(member.SiloAddress, directory.PartitionsPerSilo),
                static (member, start) => (Start: start, Owner: member.SiloAddress))
            .OrderBy(static partition => partition.Start)
            .ToList();
        return new Partitions(
            members.Version,
            [.. sorted.Select(static partition => partition.Start)],
            [.. sorted.Select(static partition => partition.Owner)]);
    }

    private sealed record Partitions(MembershipVersion Version, uint[] Starts, SiloAddress[] Owners);
}

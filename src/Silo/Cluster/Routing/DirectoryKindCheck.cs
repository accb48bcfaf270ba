using Microsoft.Extensions.Options;
using Orleans.Configuration;

namespace LockActors.Silo.Cluster.Routing;

/// <summary>Stops a silo before it joins members that partition the grain directory differently. Orleans would let it
/// join, and then many keys would be unavailable on every silo.</summary>
/// <remarks>The membership table has no field for settings, so a colocated silo shows its setting in its name. Silos
/// that start at the same moment may miss each other.</remarks>
internal sealed class DirectoryKindCheck(
    IMembershipTable table, ILocalSiloDetails silo, IOptions<ClusterMembershipOptions> options)
    : ILifecycleParticipant<ISiloLifecycle>
{
    private const string ColocatedPrefix = "Colocated_";

    /// <summary>The lifecycle stage at which the membership table is available, but this silo has not yet announced
    /// itself.</summary>
    private const int BeforeJoining = ServiceLifecycleStage.RuntimeGrainServices + 1;

    public static string NewColocatedName() => ColocatedPrefix + Guid.NewGuid().ToString("N")[..5];

    public void Participate(ISiloLifecycle lifecycle) =>
        lifecycle.Subscribe(nameof(DirectoryKindCheck), BeforeJoining, RequireAsync);

    private static bool IsColocated(string? name) =>
        name?.StartsWith(ColocatedPrefix, StringComparison.Ordinal) == true;

    private async Task RequireAsync(CancellationToken cancellationToken)
    {
        // Silos that crashed stay in the table as active ones, but no longer update their rows.
        var silence = options.Value.IAmAliveTablePublishTimeout * options.Value.NumMissedTableIAmAliveLimit;
        var aliveSince = TimeProvider.System.GetUtcNow().UtcDateTime - silence;
        var members = (await table.ReadAllAsync(cancellationToken)).Members.Select(static row => row.Item1);
        var other = members.FirstOrDefault(member => member.Status != SiloStatus.Dead
            && member.IAmAliveTime > aliveSince
            && !member.SiloAddress.Endpoint.Equals(silo.SiloAddress.Endpoint)
            && IsColocated(member.SiloName) != IsColocated(silo.Name));
        if (other is not null)
        {
            var them = $"the member {other.SiloAddress.Endpoint}";
            var where = IsColocated(silo.Name) ? $"this silo, but not on {them}" : $"{them}, but not on this silo";
            throw new ServerHostException(
                $"Silo:Directory is colocated on {where}. Use the same value, or stop all silos before you change it. "
                + $"A member that crashed counts for {silence.TotalSeconds:0} s more.",
                ServerHostException.UsageExitCode);
        }
    }
}

using LockActors.SiloBench.Faults;

namespace LockActors.SiloBench;

/// <summary>How an application's cluster differs from three equal silos.</summary>
/// <param name="Client">The role of a plain Orleans client, and its further arguments. Without one, the last silo runs
/// a steady load.</param>
internal sealed record ClusterShape(params string[] Client)
{
    /// <summary>The silo without lock grains, like a web front end. Default: none.</summary>
    public int? Web { get; init; }

    /// <summary>Whether a call filter demands a tenant, which every caller has.</summary>
    public bool HasTenants { get; init; }

    /// <summary>The cluster of a fault, which affects its first silo.</summary>
    public static ClusterShape For(string fault) => fault switch
    {
        FaultNames.HangBesideCallers => new(),
        FaultNames.WebHangs => new("steady") { Web = 0 },
        FaultNames.HangBesideWeb => new("steady") { Web = Member.PerCluster - 1 },
        FaultNames.HangBesideWebCallers => new() { Web = Member.PerCluster - 1 },
        FaultNames.HangWithTenants => new("steady") { HasTenants = true },
        FaultNames.BusyBurst => new("burst"),
        _ => new("steady"),
    };
}

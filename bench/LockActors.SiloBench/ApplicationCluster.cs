using LockActors.TestKit;
using LockActors.SiloBench.Faults;

namespace LockActors.SiloBench;

/// <summary>Starts an application's three silos, which have Orleans' default settings, and their caller.</summary>
internal static class ApplicationCluster
{
    /// <param name="deployment">Its first Redis also holds the membership table.</param>
    public static async Task<RunningCluster> StartAsync(
        Deployment deployment, Build build, ClusterShape shape, PacketFilter? filter = null)
    {
        string[] cluster = [deployment.Masters[0].AnnouncedEndPoint, $"trial-{Guid.NewGuid():N}"];
        string[] tenants = shape.HasTenants ? ["--tenants"] : [];
        var masters = string.Join(',', deployment.Masters.Select(static server => server.AnnouncedEndPoint));
        Member[] silos = [.. Enumerable.Range(0, Member.PerCluster).Select(StartSilo)];
        var caller = shape.Client is [var role, .. var arguments]
            ? deployment.Start("client", ["dotnet", build.Client, role, .. cluster, .. arguments, .. tenants])
            : silos[^1].Child;
        await Task.WhenAll(silos.Select(static silo => silo.Child.HearAsync("ready")));
        caller.Tell("begin");
        return new(silos, caller) { StartMember = StartSilo };

        Member StartSilo(int number)
        {
            var ports = FreePorts.Find(2);
            var role = shape.Client is [] && number == Member.PerCluster - 1 ? "steady-silo" : "silo";
            string[] web = number == shape.Web ? ["--web"] : [];
            string[] command =
            [
                .. filter?.LauncherOf(number) ?? [],
                "dotnet", build.Client, role, .. cluster, $"{ports[0]}", $"{ports[1]}", masters, "Exclude", "00:10:00",
                .. web, .. tenants,
            ];
            return new(number, deployment.Start($"silo {number}, port {ports[0]}", command), ports);
        }
    }
}

using LockActors.TestKit;
using LockActors.Upgrade.Faults;

namespace LockActors.Upgrade;

/// <summary>Starts an application's three silos, which have Orleans' default settings, and their caller.</summary>
internal static class ApplicationCluster
{
    /// <param name="deployment">Its first Redis also holds the membership table.</param>
    /// <param name="client">The role of a plain Orleans client, and its further arguments. Without one, the last silo
    /// runs a steady load.</param>
    public static async Task<RunningCluster> StartAsync(
        Deployment deployment, Build build, string[] client, PacketFilter? filter = null)
    {
        string[] cluster = [deployment.Masters[0].AnnouncedEndPoint, $"trial-{Guid.NewGuid():N}"];
        var masters = string.Join(',', deployment.Masters.Select(static server => server.AnnouncedEndPoint));
        Member[] silos = [.. Enumerable.Range(0, Member.PerCluster).Select(StartSilo)];
        var caller = client is []
            ? silos[^1].Child
            : deployment.Start("client", ["dotnet", build.Client, client[0], .. cluster, .. client[1..]]);
        await Task.WhenAll(silos.Select(static silo => silo.Child.HearAsync("ready")));
        caller.Tell("begin");
        return new(silos, caller);

        Member StartSilo(int number)
        {
            var ports = FreePorts.Find(2);
            var role = client is [] && number == Member.PerCluster - 1 ? "steady-silo" : "silo";
            string[] command =
            [
                .. filter?.LauncherOf(number) ?? [],
                "dotnet", build.Client, role, .. cluster, $"{ports[0]}", $"{ports[1]}", masters, "Exclude", "00:10:00",
            ];
            return new(number, deployment.Start($"silo {number}, port {ports[0]}", command), ports);
        }
    }
}

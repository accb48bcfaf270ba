using System.Net;
using LockActors.TestKit;
using LockActors.SiloBench.Faults;

namespace LockActors.SiloBench.Etcd;

/// <summary>Three members of etcd with its default settings, and a client with a steady load.</summary>
internal sealed class EtcdCluster(Member[] members, ChildProcess caller) : RunningCluster(members, caller)
{
    public static bool IsInstalled => Executables.Find("etcd") is not null;

    public static RunningCluster Start(Deployment deployment, PacketFilter? filter)
    {
        var ports = FreePorts.Find(2 * Member.PerCluster).Chunk(2).ToArray();
        var all = string.Join(',', ports.Select(static (own, number) => $"member{number}={AddressOf(own[1])}"));
        Member[] started = [.. ports.Select(StartMember)];
        string[] client = [.. Deployment.Self, EtcdLocks.Role, .. ports.Select(static own => AddressOf(own[0]))];
        return new EtcdCluster(started, deployment.Start("client", client));

        Member StartMember(int[] own, int number)
        {
            var (clients, peers) = (AddressOf(own[0]), AddressOf(own[1]));
            string[] command =
            [
                .. filter?.LauncherOf(number) ?? [],
                "etcd", "--name", $"member{number}", "--data-dir", Path.Combine(deployment.CreateDataFolder(), "etcd"),
                "--listen-client-urls", clients, "--advertise-client-urls", clients, "--listen-peer-urls", peers,
                "--initial-advertise-peer-urls", peers, "--initial-cluster", all, "--logger", "zap",
            ];
            return new(number, deployment.Start($"member {number}", command), own);
        }
    }

    /// <summary>Returns the leader first.</summary>
    public override async Task<Member[]> ChooseVictimsAsync()
    {
        using var connection = new EtcdConnection();
        await connection.ConnectAsync(Members.Select(static member => AddressOf(member.Ports[0])));
        return [.. Members.OrderBy(member => member.Number != connection.Leader)];
    }

    private static string AddressOf(int port) => $"http://{IPAddress.Loopback}:{port}";
}

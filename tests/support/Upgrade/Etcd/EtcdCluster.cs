using System.Net;
using Etcdserverpb;
using LockActors.TestKit;
using LockActors.Upgrade.Faults;

namespace LockActors.Upgrade.Etcd;

/// <summary>Three members of etcd with its default settings, and a client with a steady load.</summary>
internal sealed class EtcdCluster(Member[] members, ChildProcess caller) : RunningCluster(members, caller)
{
    public static bool IsInstalled => Executables.Find("etcd") is not null;

    public static async Task<RunningCluster> StartAsync(Deployment deployment, PacketFilter? filter)
    {
        var ports = FreePorts.Find(2 * Member.PerCluster).Chunk(2).ToArray();
        var all = string.Join(',', ports.Select(static (own, number) => $"member{number}={AddressOf(own[1])}"));
        Member[] started = [.. ports.Select(StartMember)];
        await FindLeaderAsync(started);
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
        var leader = await FindLeaderAsync(Members);
        return [.. Members.OrderBy(member => member != leader)];
    }

    private static string AddressOf(int port) => $"http://{IPAddress.Loopback}:{port}";

    private static async Task<Member> FindLeaderAsync(Member[] candidates)
    {
        var leader = -1;
        await Poll.UntilAsync(
            async () => (leader = Array.IndexOf(await Task.WhenAll(candidates.Select(IsLeaderAsync)), true)) >= 0,
            "the leader of etcd",
            ChildProcess.Patience);
        return candidates[leader];
    }

    private static async Task<bool> IsLeaderAsync(Member member)
    {
        using var connection = new EtcdConnection([AddressOf(member.Ports[0])]);
        var status = await connection.CallAsync(
            static (channel, call) => new Maintenance.MaintenanceClient(channel).StatusAsync(new(), call).ResponseAsync,
            EtcdConnection.Now + ChildProcess.Patience);
        return status.Leader == status.Header.MemberId;
    }
}

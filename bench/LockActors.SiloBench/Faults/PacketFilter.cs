namespace LockActors.SiloBench.Faults;

/// <summary>Drops packets to and from one member of a cluster, in the <see cref="PrivateNetwork"/>.</summary>
/// <remarks>All processes have the same address. So each member runs with a group id of its own, by which nftables
/// marks the connections that it opens. Its ports identify the connections that it accepts. Packets are dropped on
/// arrival, because the sender would get an error for one that is dropped on departure.</remarks>
internal sealed class PacketFilter : IAsyncDisposable
{
    private const string Table = "inet lockactors";
    private const int FirstGroup = 61_000;

    private static readonly string MarkingRules = string.Join(
        ';',
        [
            $"add table {Table}",
            $"add chain {Table} sent {{ type filter hook output priority 0; }}",
            $"add chain {Table} received {{ type filter hook input priority 0; }}",
            .. Enumerable.Range(FirstGroup, Member.PerCluster).Select(static group =>
                $"add rule {Table} sent ct direction original meta skgid {group} ct mark set {group}"),
        ]);

    private PacketFilter()
    {
    }

    /// <summary>Tries the rules and a group id in a namespace that ends at once.</summary>
    /// <exception cref="InvalidOperationException">This machine or user cannot filter packets.</exception>
    public static Task ProbeAsync() => Command.RunAsync(["unshare", "--net", .. AsGroup(0), "nft", MarkingRules]);

    public static async Task<PacketFilter> CreateAsync()
    {
        await ApplyAsync(MarkingRules);
        return new();
    }

    /// <summary>The words that must precede the command of a member.</summary>
    public string[] LauncherOf(int member) => AsGroup(member);

    public Task DropAsync(Member member)
    {
        var ports = $"{{ {string.Join(',', member.Ports)} }}";
        return DropAsync($"ct mark {FirstGroup + member.Number}", $"tcp dport {ports}", $"tcp sport {ports}");
    }

    /// <summary>Drops the packets between a silo's gateway and its clients.</summary>
    public Task DropGatewayAsync(Member silo) => DropAsync($"tcp dport {silo.Ports[1]}", $"tcp sport {silo.Ports[1]}");

    /// <summary>Drops the packets of the connections that a member opens to anything but the members.</summary>
    public Task DropOutsideAsync(Member member, IEnumerable<Member> all)
    {
        var ports = $"{{ {string.Join(',', all.SelectMany(static each => each.Ports))} }}";
        return DropAsync($"ct mark {FirstGroup + member.Number} tcp dport != {ports} tcp sport != {ports}");
    }

    /// <summary>Returns the rules, with the number of packets that each has dropped.</summary>
    public Task<string> DescribeAsync() => ApplyAsync($"list chain {Table} received");

    public async ValueTask DisposeAsync() => await ApplyAsync($"delete table {Table}");

    private static Task<string> DropAsync(params string[] matches) =>
        ApplyAsync(string.Join(';', matches.Select(static match => $"add rule {Table} received {match} counter drop")));

    private static string[] AsGroup(int member) => ["setpriv", $"--regid={FirstGroup + member}", "--keep-groups"];

    private static Task<string> ApplyAsync(string rules) => PrivateNetwork.IsEntered
        ? Command.RunAsync("nft", rules)
        : throw new InvalidOperationException("Packets may be filtered only in a private network namespace.");
}

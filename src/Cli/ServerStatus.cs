using System.Globalization;
using System.Text.Json;
using System.Text.Json.Nodes;
using LockActors.Cli.Commands;
using LockActors.Monitoring;
using LockActors.Wire;

namespace LockActors.Cli;

/// <summary>The state of a server, or of a lease store that is used directly, for people and for scripts.</summary>
internal sealed record ServerStatus
{
    private const string UnknownStore = "unknown: no silo answered";

    public required string Server { get; init; }

    /// <summary>Whether <see cref="Server"/> names a lease store.</summary>
    public bool IsStore { get; init; }

    public bool IsReachable { get; init; }

    public bool IsReady { get; init; }

    /// <summary>Why it is not reachable.</summary>
    public string? Problem { get; init; }

    /// <summary>What keeps it from being ready.</summary>
    public IReadOnlyList<string> Failing { get; init; } = [];

    /// <summary>The reason for each failing check, if reported.</summary>
    public IReadOnlyDictionary<string, string>? Reasons { get; init; }

    /// <summary>The lock statistics, if reported.</summary>
    public OverviewAnswer? Overview { get; init; }

    /// <summary>The silos and masters, if reported.</summary>
    public LockCluster? Cluster { get; init; }

    /// <summary>The findings of the store check, if reported.</summary>
    public IReadOnlyList<StoreFinding>? Findings { get; init; }

    /// <summary>Why no statistics were reported.</summary>
    public string? Refusal { get; init; }

    public string Describe()
    {
        List<string[]> rows = [["server", IsStore ? "none" : Server], ["state", State()]];
        if (Overview is { } counts)
        {
            var whose = counts.Prefixes is { } prefixes ? $" below {string.Join(", ", prefixes)}" : "";
            rows.Add(["locks", string.Create(
                CultureInfo.InvariantCulture,
                $"{counts.Held} held, {counts.Waiting} waiting ({Contended(counts)}){whose}")]);
        }
        else if (Refusal is not null)
        {
            rows.Add(["locks", $"unknown: {Refusal}"]);
        }

        rows.AddRange((Cluster?.Members ?? []).Select(static (member, index) =>
            new[] { index == 0 ? "silos" : "", Describe(member) }));
        if (Cluster is { } cluster)
        {
            rows.Add(["store", Describe(cluster)]);
            rows.AddRange(cluster.Masters.Select((master, index) =>
                new[] { index == 0 && cluster.Store != "file" ? "masters" : "", Describe(master) }));
        }

        return Findings is { Count: > 0 } ? $"{Output.Table(rows)}\n\n{Describe(Findings)}" : Output.Table(rows);
    }

    public JsonObject ToJson() => new()
    {
        ["server"] = Server,
        ["reachable"] = IsReachable,
        ["ready"] = IsReady,
        ["problem"] = Problem ?? Refusal,
        ["failing"] = new JsonArray([.. Failing.Select(static name => (JsonNode)name)]),
        ["reasons"] = Reasons is null
            ? null
            : new JsonObject(Reasons.Select(static one => KeyValuePair.Create(one.Key, (JsonNode?)one.Value))),
        ["held"] = Overview?.Held,
        ["waiting"] = Overview?.Waiting,
        ["contended"] = Overview?.Contended,
        ["cluster"] = Cluster is null ? null : JsonSerializer.SerializeToNode(Cluster, MonitorJson.Default.LockCluster),
        ["findings"] = Findings is null
            ? null
            : JsonSerializer.SerializeToNode(Findings, MonitorJson.Default.IReadOnlyListStoreFinding),
    };

    private string State() => this switch
    {
        { IsReady: true } => "ready",
        { IsReachable: false } => $"not reachable: {Problem}",
        { Failing.Count: 0 } => "not ready",
        _ => $"not ready: {ReadinessFailureText.Explain(Failing, Reasons)}",
    };

    private static string Contended(OverviewAnswer counts) => counts.Contended == 1
        ? "1 lock has waiters"
        : string.Create(CultureInfo.InvariantCulture, $"{counts.Contended} locks have waiters");

    private static string Describe(IEnumerable<StoreFinding> findings) => Output.Table(
        findings.OrderByDescending(static one => one.Level)
            .Select(static one => new[] { one.Level.ToString().ToLowerInvariant(), one.Subject, one.Message }));

    private static string Describe(LockMember member)
    {
        var status = member.Status.ToLowerInvariant();
        return member.Answered
            ? string.Create(
                CultureInfo.InvariantCulture,
                $"{member.Name} is {status}, {member.Held ?? 0} held, {member.Waiting ?? 0} waiting")
            : $"{member.Name} is {status} and did not answer"
                + (MemberAdvice.For(member) is { } advice ? $". {advice}" : "");
    }

    private static string Describe(LockCluster cluster)
    {
        var voting = cluster.Masters.Count(static master => master.Votes);
        return OutdatedServers.StoreOf(cluster) switch
        {
            "none" => "none: leases are in the memory of the silos",
            "unknown" => UnknownStore,
            "redlock" => $"redlock, {voting} of {cluster.Masters.Count} masters vote",
            _ => cluster.Store,
        };
    }

    private string Describe(StoreMaster master) => $"{master.EndPoint} " + master switch
    {
        { Up: false } => "does not answer",
        { ReadOnly: true } => "refuses writes: it is a replica",
        { Votes: false, CatchingUp: true } =>
            "is catching up, and votes as soon as it has the leases of the other masters",
        { Votes: false, VotesIn: { } left } when Cluster?.Store == "redis" =>
            $"answers, and grants no lock for about {DurationText.Show(left)}: it may have lost leases",
        { Votes: false, VotesIn: { } left } => $"answers, and votes in {DurationText.Show(left)}: it has just started",
        { Votes: false } => "answers, and does not vote",
        _ when Reasons?.GetValueOrDefault("store")?.Contains($"{master.EndPoint}: ", StringComparison.Ordinal) is true
            => "answers, and takes no writes",
        { Latency: { } latency } => string.Create(
            CultureInfo.InvariantCulture, $"answers within {latency.TotalMilliseconds:0.0} ms"),
        _ => "answers",
    };
}

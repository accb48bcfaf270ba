using System.Text.Json;
using System.Text.RegularExpressions;

namespace LockActors.Architecture.Tests;

/// <summary>The dashboard and the alerts ask for metrics that silos have.</summary>
public sealed partial class MonitoringTests
{
    private const string Dashboard = "deploy/monitoring/grafana.json";
    private const string Alerts = "deploy/monitoring/alerts.yaml";

    [Theory]
    [InlineData(Dashboard)]
    [InlineData(Alerts)]
    public void Metrics_AreThoseThatAreDocumented(string path)
    {
        var known = Row().Matches(Repository.ReadText("docs/reference/TELEMETRY.md")).SelectMany(Exported).ToHashSet();
        var used = Metric().Matches(Repository.ReadText(path)).Select(match => match.Value).Distinct().ToList();

        Assert.NotEmpty(used);
        Report.None(used.Where(name => !known.Contains(name)).Select(name => $"{path} asks for {name}"));
    }

    [Fact]
    public void Dashboard_HasPanelsThatDoNotOverlap()
    {
        using var json = JsonDocument.Parse(Repository.ReadText(Dashboard));
        var places = json.RootElement.GetProperty("panels").EnumerateArray()
            .Select(static panel => panel.GetProperty("gridPos"))
            .Select(static place => (place.GetProperty("x").GetInt32(), place.GetProperty("y").GetInt32())).ToList();

        Assert.NotEmpty(places);
        Assert.Equal(places.Count, places.Distinct().Count());
    }

    [Fact]
    public void Alerts_LeadToTheirPartOfTheRunbook()
    {
        var runbook = Repository.ReadText("docs/operate/RUNBOOK.md");
        var alerts = Alert().Matches(Repository.ReadText(Alerts)).Select(match => match.Groups[1].Value).ToList();
        var links = Runbook().Matches(Repository.ReadText(Alerts)).Select(match => match.Groups[1].Value);

        Assert.NotEmpty(alerts);
        Assert.Equal(alerts.Select(name => name.ToLowerInvariant()), links);
        Report.None(alerts.Where(name => !runbook.Contains($"\n### {name}\n", StringComparison.Ordinal)));
    }

    [ProgramFact("promtool")]
    public void Alerts_SeeTheFirstEventAfterAStart()
    {
        var (code, output) = Programs.Run("promtool", ["test", "rules", "tests/Architecture.Tests/alerts.test.yaml"]);

        Assert.True(code == 0, output);
    }

    [ProgramFact("kubectl")]
    public void Kustomization_OfKubernetes_Builds()
    {
        var (code, output) = Programs.Run("kubectl", ["kustomize", Repository.FullPath("deploy/kubernetes")]);

        Assert.True(code == 0, output);
        Assert.Contains("image: lockactors-silo:latest", output, StringComparison.Ordinal);
        Assert.Contains("kind: StatefulSet", output, StringComparison.Ordinal);
    }

    /// <summary>What the exporter makes of an instrument's name.</summary>
    private static IEnumerable<string> Exported(Match row)
    {
        var name = row.Groups[1].Value.Replace('.', '_');
        return row.Groups[2].Value switch
        {
            "counter" => [$"{name}_total"],
            "histogram" => [$"{name}_seconds_bucket", $"{name}_seconds_sum", $"{name}_seconds_count"],
            _ when row.Groups[3].Value == "s" => [$"{name}_seconds"],
            _ => [name],
        };
    }

    [GeneratedRegex(@"^\| `(lockactors[a-z._]+)` \| (counter|histogram|gauge) \| (\S+) ", RegexOptions.Multiline)]
    private static partial Regex Row();

    [GeneratedRegex("lockactors_[a-z_]+")]
    private static partial Regex Metric();

    [ProgramFact("promtool")]
    public void ExampleForPrometheus_IsOne()
    {
        var (code, output) = Programs.Run(
            "promtool", ["check", "config", "--syntax-only", "deploy/monitoring/prometheus.yaml"]);

        Assert.True(code == 0, output);
    }

    [GeneratedRegex(@"runbook_url: docs/operate/RUNBOOK\.md#(\w+)")]
    private static partial Regex Runbook();

    [GeneratedRegex(@"- alert: (\w+)")]
    private static partial Regex Alert();
}

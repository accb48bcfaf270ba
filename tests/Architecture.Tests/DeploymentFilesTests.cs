using System.Globalization;
using System.Text.RegularExpressions;
using YamlDotNet.RepresentationModel;

namespace LockActors.Architecture.Tests;

/// <summary>The files to deploy with say what docs/operate/SERVER.md promises of them.</summary>
public sealed partial class DeploymentFilesTests
{
    private static readonly string[] Manifests =
        [.. Repository.Files.Where(path => path.StartsWith("deploy/kubernetes/", StringComparison.Ordinal)
            && Path.GetFileName(path) != "kustomization.yaml")];

    [ComposeFact]
    public void Compose_OfTheRepository_IsValid()
    {
        var services = Compose.ReadServices("COMPOSE_API_KEY=lak_x", "COMPOSE_KEY_LINE=name=x");

        Assert.Equal(5, Numbered(services, "redis").Count);
        Assert.Equal(3, Numbered(services, "silo").Count);
    }

    [ComposeFact]
    public void Compose_WithoutAnyVariable_BuildsEachImageOnceAndRunsTheShop()
    {
        var services = Compose.ReadServices("-u", "COMPOSE_API_KEY", "-u", "COMPOSE_KEY_LINE", "-u", "REGISTRY");

        var built = services.Children.Values.Cast<YamlMappingNode>()
            .Where(static service => service.Children.ContainsKey("build"))
            .Select(static service => $"{service["image"]} from {service["build"]["args"]["REGISTRY"]}");
        Assert.Equal(
            ["lockactors-lockctl from mcr.microsoft.com/", "lockactors-silo from mcr.microsoft.com/"], built.Order());
        Assert.All(Numbered(services, "silo"), static silo =>
        {
            var environment = silo["environment"];
            Assert.Equal("true", $"{environment["LOCKACTORS_DEMO"]}");
            Assert.StartsWith("/data/", $"{environment["LOCKACTORS_AUTH__SESSIONKEYS"]}", StringComparison.Ordinal);
            Assert.Equal("lockactors-silo", $"{silo["image"]}");
            Assert.Equal("true", $"{silo["init"]}");
        });
    }

    [Fact]
    public void NetworkPolicy_AdmitsOrleansClientsToTheMembershipRedis()
    {
        var pod = Repository.ReadText("deploy/kubernetes/silo.yaml").Split("SILO__REDIS: ")[1].Split('.')[0];

        var policy = Repository.ReadText("deploy/kubernetes/network.yaml").Split("---")
            .Single(text => text.Contains($"pod-name: {pod} ", StringComparison.Ordinal));

        Assert.Matches(@"client: orleans }\s+ports:\s+- { port: 6379 }", policy);
    }

    /// <summary>Without <c>-e</c> an error reply, such as that of a Redis that loads its data, ends with 0.</summary>
    [Theory]
    [InlineData("docker-compose.yml", "healthcheck", "\"-e\", ")]
    [InlineData("deploy/kubernetes/redis.yaml", "readinessProbe", "\"-e\", ")]
    [InlineData("deploy/kubernetes/redis.yaml", "livenessProbe", "")]
    public void Redis_ThatStillLoads_IsAliveAndNotReady(string file, string probe, string flag) =>
        Assert.Matches($"{probe}:\n.*\"redis-cli\", {flag}\"ping\"", Repository.ReadText(file));

    /// <summary>To be open is something that an operator writes.</summary>
    [Fact]
    public void NoDeployedServer_IsOpen() => Report.None(
        Repository.Files.Where(path => path.StartsWith("deploy/", StringComparison.Ordinal))
            .Append("docker-compose.yml")
            .Where(path => Open().IsMatch(Repository.ReadText(path))));

    [Fact]
    public void Compose_PublishesOnLoopbackOnly()
    {
        var ports = PublishedPort().Matches(Repository.ReadText("docker-compose.yml"));

        Assert.Equal(3, ports.Count);
        Assert.All(ports, port => Assert.StartsWith("127.0.0.1:", port.Groups[1].Value, StringComparison.Ordinal));
    }

    [Fact]
    public void Manifests_OfKubernetes_AreObjectsWithNames()
    {
        var objects = Manifests.SelectMany(static path => Yaml.Documents(Repository.ReadText(path)))
            .Select(static root => $"{root["apiVersion"]} {root["kind"]} {root["metadata"]["name"]}")
            .ToList();

        string[] expected =
        [
            "apps/v1 Deployment silo", "apps/v1 StatefulSet redis", "policy/v1 PodDisruptionBudget silo",
            "networking.k8s.io/v1 NetworkPolicy silo", "v1 Service lockactors", "v1 Secret silo-tls",
            "v1 Secret silo-keys",
        ];
        Assert.All(expected, line => Assert.Contains(line, objects));
    }

    [Fact]
    public void Settings_OfContainers_AreThoseThatAreDocumented()
    {
        var documented = Repository.ReadText("docs/reference/SETTINGS.md");
        var used = Manifests.Append("docker-compose.yml").Append("deploy/docker/Dockerfile")
            .SelectMany(path => Variable().Matches(Repository.ReadText(path)).Select(match => match.Value))
            .Distinct();

        Report.None(used.Where(name => !documented.Contains(Setting(name), StringComparison.OrdinalIgnoreCase))
            .Select(name => $"{name} is not in docs/reference/SETTINGS.md"));
    }

    /// <summary>A Redis that fills its memory refuses locks. One that the system kills for it is down, and full again
    /// when it has read its file.</summary>
    [Fact]
    public void Redis_WithALimitOfMemory_StopsAtHalfOfIt()
    {
        var manifest = Repository.ReadText("deploy/kubernetes/redis.yaml");

        var limit = Limit().Match(manifest);
        var most = MaxMemory().Match(manifest);

        Assert.True(limit.Success && most.Success, "redis.yaml names no limit of memory, or no maxmemory.");
        Assert.InRange(Number(most), 1, Number(limit) / 2);

        static int Number(Match match) => int.Parse(match.Groups[1].Value, CultureInfo.InvariantCulture);
    }

    /// <summary>Otherwise a browser is sent from the login to a silo that does not know it, and back.</summary>
    [Fact]
    public void Silos_BehindOneAddress_KnowALoginOfEachOther_OrKeepTheirBrowsers() => Assert.Matches(
        "AUTH__SESSIONKEYS: /|\n  sessionAffinity: ClientIP\n", Repository.ReadText("deploy/kubernetes/silo.yaml"));

    private static string Setting(string variable) =>
        $"`{variable["LOCKACTORS_".Length..].Replace("__", ":", StringComparison.Ordinal)}`";

    private static List<YamlNode> Numbered(YamlMappingNode services, string name) =>
    [
        .. services.Where(service => Regex.IsMatch($"{service.Key}", $"^{name}-[0-9]$"))
            .Select(static service => service.Value),
    ];

    [GeneratedRegex("""ports: \["([^"]+)"\]""")]
    private static partial Regex PublishedPort();

    [GeneratedRegex("limits: { memory: ([0-9]+)Mi }")]
    private static partial Regex Limit();

    [GeneratedRegex("\"--maxmemory\", \"([0-9]+)mb\"")]
    private static partial Regex MaxMemory();

    [GeneratedRegex("AUTH__OPEN|Auth:Open|--open", RegexOptions.IgnoreCase)]
    private static partial Regex Open();

    [GeneratedRegex("LOCKACTORS_[A-Z]+__[A-Z_]+")]
    private static partial Regex Variable();
}

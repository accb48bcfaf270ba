using LockActors.TestKit;

namespace LockActors.Packages;

/// <summary>The first program of the README works with exactly the packages that the README adds.</summary>
[Collection(PackedCollection.Name)]
public sealed class ReadmeSiloTests(Packed packed)
{
    /// <summary>Moves the silo from Orleans' default ports to a free one, without changing the program.</summary>
    private const string FreePort =
        """
        using Orleans.Configuration;

        [assembly: HostingStartup(typeof(FreePort))]

        public sealed class FreePort : IHostingStartup
        {
            public void Configure(IWebHostBuilder builder) => builder.ConfigureServices((host, services) =>
            {
                var port = host.Configuration.GetValue<int>("SiloPort");
                services.PostConfigure<EndpointOptions>(ports => (ports.SiloPort, ports.GatewayPort) = (port, 0));
                services.PostConfigure<DevelopmentClusterMembershipOptions>(
                    cluster => cluster.PrimarySiloEndpoint = new(System.Net.IPAddress.Loopback, port));
            });
        }
        """;

    internal static Application Application { get; } =
        new("ReadmeSilo", Application.Web, Source.PackagesOf("README.md"))
        {
            Files = new Dictionary<string, string>
            {
                ["Program.cs"] = Source.BlocksOf("README.md")[0],
                ["FreePort.cs"] = FreePort,
            },
        };

    [Fact]
    public async Task Program_AsItStands_TakesAndReleasesALock()
    {
        using var silo = Dotnet.Start(
            packed.NewFolder(), packed.Built(Application.Name), "--urls", "http://127.0.0.1:0",
            "--SiloPort", $"{FreePorts.Find(1)[0]}");
        using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false });
        http.BaseAddress = new Uri(await silo.HearAsync("      Now listening on: "));

        var first = await http.GetStringAsync("/orders/42");
        var second = await http.GetStringAsync("/orders/42");

        Assert.Matches(@"^orders/42 is held with fencing token \d+\.$", first);
        Assert.NotEqual(first, second);

        // The log is written in the background, until the process ends.
        silo.Process.Terminate();
        await silo.Process.WaitForExitAsync().Soon();
        Assert.DoesNotContain(silo.Lines, static line => line.Contains("Polly", StringComparison.Ordinal));
    }
}

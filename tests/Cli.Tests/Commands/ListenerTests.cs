using System.Net;
using LockActors.TestKit;

namespace LockActors.Cli.Tests;

/// <summary>A server listens where its own settings say, whatever the environment and the working directory say to
/// ASP.NET Core.</summary>
public sealed class ListenerTests(UserServer server) : IClassFixture<UserServer>
{
    [Fact]
    public async Task UrlsOfTheEnvironmentAndOfAFile_AreNotListenedOn()
    {
        using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false });

        Assert.Equal("127.0.0.1", server.Address.Host);
        Assert.DoesNotContain(server.Address.Port, server.OtherPorts);
        foreach (var port in server.OtherPorts)
        {
            await Assert.ThrowsAsync<HttpRequestException>(() => http.GetAsync($"http://127.0.0.1:{port}/health/live"));
        }

        using var live = await http.GetAsync(new Uri(server.Address, "/health/live"));
        Assert.Equal(HttpStatusCode.OK, live.StatusCode);
    }

    [Fact]
    public Task FileOfTheWorkingDirectory_IsNotRead_AndSaidSo() => Poll.UntilAsync(
        () => server.Lines.Any(static line => line.EndsWith(
            " LockActors (silo): appsettings.json in the working directory is not read; --settings appsettings.json "
            + "reads it.",
            StringComparison.Ordinal)),
        "the line", Started.Patience);

    [Fact]
    public async Task Demo_ShowsLocksWithAQueue()
    {
        using var service = PatientHttp.Connect(server.Address);

        await Poll.UntilAsync(
            async () => (await service.ListAsync(new LockQuery { Prefix = "demo/" })).Locks
                .Any(found => found is { Holder: not null, WaiterCount: > 0 }),
            "a lock that is waited for", Started.Patience);
    }

    [SkippableFact]
    public async Task Server_WithAnotherAddress_ListensThere()
    {
        Skip.If(OperatingSystem.IsMacOS(), "macOS has only one IPv4 loopback address");
        await using var server = await Server.StartAsync("--Http:Address", "127.0.0.2");

        Assert.StartsWith("http://127.0.0.2:", server.Address, StringComparison.Ordinal);
    }

    [Fact]
    public async Task EndpointOfTheEnvironment_IsRefusedByName()
    {
        var start = Executables.OfThisBuild("LockActors.Silo", ["--port", "0"]);
        start.Environment["Kestrel__Endpoints__x__Url"] = "http://127.0.0.1:0";
        using var refused = Started.Run(start);

        Assert.Equal(ExitCodes.Usage, await refused.ExitCodeAsync());
        Assert.EndsWith(
            " LockActors (silo): Kestrel:Endpoints:x (environment Kestrel__Endpoints__x__...) asks for a second "
            + "listener; this server listens on Http:Address and Http:Port alone. Unset it.\n",
            await refused.Error,
            StringComparison.Ordinal);
    }
}

using System.Net;
using System.Net.Sockets;
using LockActors.Cli.Processes;
using LockActors.Client.Http;
using LockActors.TestKit;

namespace LockActors.Cli.Tests;

/// <summary>The server as an operator starts and stops it.</summary>
[Trait(TestLength.Name, TestLength.Medium)]
public sealed class ServerProcessTests : IDisposable
{
    private const int SigInt = 2;

    private readonly DirectoryInfo _home = Directory.CreateTempSubdirectory("lockactors-home-");

    public void Dispose() => _home.Delete(recursive: true);

    [Fact]
    public async Task SigTerm_StopsItInOrder_AlsoWhileRequestsAreHeld_AndItHasWarnedOfNothing()
    {
        // As on the first start of a user.
        using var server = Start("--port", "0");
        using var service = new HttpLockService(
            await AddressAsync(server), new() { HoldFor = TimeSpan.FromMinutes(1), Timeout = TimeSpan.FromMinutes(1) });
        var holder = new LockRequest { Id = RequestId.New(), Ttl = LockLimits.Default.MaxTtl };
        Assert.Equal(LockOutcome.Granted, (await service.AcquireAsync("k", holder)).Outcome);
        using var give = new CancellationTokenSource();
        var request = new LockRequest { Id = RequestId.New(), Wait = TimeSpan.FromMinutes(1) };
        var waiting = service.AcquireAsync("k", request, give.Token).AsTask();
        await Poll.UntilAsync(
            async () => (await service.GetAsync("k")).WaiterCount == 1, "a waiter", Started.Patience);

        server.Signal(Libc.SigTerm);

        // A server that waited for the held request would be cut short after 25 s, and its exit code would say so.
        Assert.Equal(0, await server.ExitCodeAsync());
        Assert.False(waiting.IsCompleted);
        await give.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => waiting);

        // Kestrel and Orleans warn of a machine that stands still for a second, which is none of our doing.
        Assert.DoesNotMatch(
            @"(?m)^\S+Z warn: (?!.*(heartbeat|stalled|health is degraded))", await server.Error);
    }

    [Fact]
    public async Task Drain_IsUnreadyWhileItGoesOn_AndASecondInterruptEndsAtOnce()
    {
        using var server = Start("--port", "0", "--Drain:Delay", "10m");
        var address = await AddressAsync(server);
        using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false }) { BaseAddress = address };

        server.Signal(SigInt);

        await Poll.UntilAsync(
            async () => await StatusAsync("/health/ready") == HttpStatusCode.ServiceUnavailable,
            "an unready server", Started.Patience);
        Assert.Equal(HttpStatusCode.OK, await StatusAsync("/health/live"));
        Assert.Equal(ExitCodes.Ok, (await Called.LockCtlAsync(address.OriginalString, "acquire", "k")).Code);
        server.Signal(SigInt);
        Assert.Equal(ExitCodes.Signal + SigInt, await server.ExitCodeAsync());

        async Task<HttpStatusCode> StatusAsync(string path)
        {
            using var response = await http.GetAsync(path);
            return response.StatusCode;
        }
    }

    [Fact]
    public async Task BadFlag_IsNamed()
    {
        using var server = Start("--frob");

        Assert.Equal(ExitCodes.Usage, await server.ExitCodeAsync());
        Assert.Contains("'--frob'", await server.Error, StringComparison.Ordinal);
        Assert.Equal("", await server.ReadToEndAsync());
    }

    [Fact]
    public async Task PortInUse_IsOneClearLine()
    {
        using var other = new TcpListener(IPAddress.Loopback, 0);
        other.Start();
        var port = ((IPEndPoint)other.LocalEndpoint).Port;
        using var server = Start("--port", $"{port}");

        Assert.Equal(ExitCodes.NoServer, await server.ExitCodeAsync());
        Assert.Matches(
            $@"^\S+Z LockActors \(silo\): port {port} on 127\.0\.0\.1 is in use; choose another with --port N\.\n$",
            await server.Error);
    }

    [RedisFact]
    public async Task List_WithAll_HasTheLocksThatOthersHoldInTheRedisOfTheSilo()
    {
        await using var redis = await RedisServer.StartAsync();
        var store = $"{redis.EndPoint},{PatientRedis.Words}";
        using var server = Start("--port", "0", "--store", "redis", "--redis", store, "--Store:CommandTimeout", "20s");
        using var run = Started.LockCtl(null, "run", "--store", store, "direct", "--", "sh", "-c", "echo in; read end");
        await run.ReadLineAsync();
        var address = (await AddressAsync(server)).OriginalString;
        await Called.LockCtlAsync(address, "acquire", "served", "--ttl", "5m");

        var usual = await Called.LockCtlAsync(address, "ls");
        var all = await Called.LockCtlAsync(address, "ls", "--all");

        Assert.Matches(@"^KEY .*\nserved +held .*\n$", usual.Output);
        Assert.Matches(@"^KEY .*\ndirect +heldElsewhere .*\nserved +held .*\n$", all.Output);
    }

    private Started Start(params string[] args)
    {
        var start = Executables.OfThisBuild("LockActors.Silo", args);
        start.Environment["HOME"] = _home.FullName;
        return Started.Run(start);
    }

    private static async Task<Uri> AddressAsync(Started server)
    {
        var line = await server.ReadLineAsync();
        Assert.StartsWith("LockActors (silo) listening on http://127.0.0.1:", line, StringComparison.Ordinal);
        return new Uri(line!.Split(' ')[^1]);
    }
}

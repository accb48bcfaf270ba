using System.Globalization;
using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;
using LockActors.Client;
using LockActors.TestKit;
using Microsoft.Extensions.Logging;

namespace LockActors.Cli.Tests;

/// <summary>What lockctl tells of a server that dies, refuses, or cannot be trusted.</summary>
public sealed class OutageTests
{
    private readonly List<string> _said = [];

    [Fact]
    public async Task ServerThatDies_WhileAcquireWaits_IsToldOnceWithARoundedTime()
    {
        await using var server = await Server.StartAsync();
        await server.TakeAsync("k");
        var clock = new SimClock();
        var waiting = Called.Begin(server.Address, ["acquire", "k", "--wait", "30s"], clock);
        await server.WaitersAsync("k", 1);

        await server.KillAsync();

        var (code, _, error) = await waiting.EndAsync(clock);
        Assert.Equal(ExitCodes.NoServer, code);
        var lines = error.TrimEnd('\n').Split('\n');
        Assert.True(lines.Length == 2, error);
        Assert.Matches(
            $@"^lockctl: {server.Address} does not answer \(.+\); retrying for \d+\.\ds$", lines[0]);
        Assert.Matches($@"^lockctl: {server.Address} did not answer for 'k': .+$", lines[1]);
    }

    [Fact]
    [Trait(TestLength.Name, TestLength.Medium)]
    public async Task ServerThatDies_WhileRunHolds_IsToldOnce_AndCostsTheLockWhenItsTimeEnds()
    {
        await using var server = await Server.StartAsync();
        using var run = Started.LockCtl(
            server.Address, "run", "k", "--ttl", "2s", "--", "sh", "-c", "echo up >&2; echo up; exec sleep 100");
        Assert.Equal("up", await run.ReadLineAsync());

        await server.KillAsync();

        Assert.Equal(ExitCodes.Lost, await run.ExitCodeAsync());

        // A server that has just started can be so slow that the acquire reports a retry.
        string[] lines = [.. (await run.Error).TrimEnd('\n').Split('\n').SkipWhile(line => line != "up").Skip(1)];
        Assert.Contains("lockctl: lock 'k' is lost: stopping the command", lines);

        // A machine that stands still after the kill leaves no time to try a renewal.
        Assert.InRange(lines.Count(line => line.Contains("cannot be renewed", StringComparison.Ordinal)), 0, 1);
        Assert.True(lines.Length is 2 or 3, await run.Error);
    }

    [Fact]
    public void Release_ThatThrows_IsToldUnlessTheLockWasLost()
    {
        var log = new StderrLogger<LockClient>(_said.Add, () => null, new SimClock());

        Log(log, "ReleaseThrew");
        Log(log, "LockLost");
        Log(log, "ReleaseThrew");

        Assert.Equal(["ReleaseThrew as the library says it", "LockLost as the library says it"], _said);
    }

    [Fact]
    public void Renewal_ThatFails_IsToldWithWhatIsLeft()
    {
        var log = new StderrLogger<LockClient>(_said.Add, () => "Connection refused", new SimClock());

        Log(log, "RenewalFailed", ("Key", "k"), ("Left", TimeSpan.FromSeconds(3.336)));

        Assert.Equal(
            ["lock 'k' cannot be renewed (Connection refused); it stays held for 3.3s, retrying until then"],
            _said);
    }

    [Theory]
    [InlineData(0, "http://a does not answer (Connection refused); retrying")]
    [InlineData(3600, "http://a does not answer (Connection refused); retrying for 1h00m")]
    public void Attempts_OfManyRequests_AreToldOnce(int wait, string said)
    {
        var log = new StderrLogger<LockClient>(_said.Add, () => null, new SimClock(), TimeSpan.FromSeconds(wait));

        Log(log, "TryingAgain", ("Server", "http://a"), ("Failure", "Connection refused"));
        Log(log, "TryingAgain", ("Server", "http://a"), ("Failure", "Connection refused"));

        Assert.Equal([said], _said);
    }

    [Fact]
    public void Release_WithoutAnAnswer_IsToldUnlessTheLockIsLost()
    {
        var log = new StderrLogger<LockClient>(_said.Add, () => null, new SimClock());

        Log(log, "ReleaseGivenUp", ("Key", "k"), ("Ttl", TimeSpan.FromSeconds(5)));
        Log(log, "LockLost", ("Key", "k"));
        Log(log, "ReleaseGivenUp", ("Key", "k"), ("Ttl", TimeSpan.FromSeconds(5)));

        Assert.Equal(
            [
                "the release of lock 'k' was not answered (unknown cause); its lease expires within 5.0s",
                "LockLost as the library says it",
            ],
            _said);
    }

    [Theory]
    [InlineData("ls")]
    [InlineData("acquire|k")]
    [InlineData("run|k|--|true")]
    [InlineData("run|k|--wait|1h|--|true")]
    [InlineData("watch")]
    public async Task Certificate_ThatIsNotTrusted_ShowsItsCause(string line)
    {
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        using var certificate = Certificates.SelfSigned();
        var serving = ServeTlsAsync(listener, certificate);
        (int Code, string Output, string Error) result = (0, "", "");

        // On a busy machine the first handshake may take longer than lockctl waits for an answer.
        await Poll.UntilAsync(
            async () => (result = await Called.LockCtlAsync($"https://{listener.LocalEndpoint}", line.Split('|')))
                .Error.Contains("the TLS connection failed: The remote certificate is", StringComparison.Ordinal),
            () => $"the cause, not {result}",
            Started.Patience);

        Assert.Equal(ExitCodes.NoServer, result.Code);
        Assert.DoesNotContain("see inner exception", result.Error, StringComparison.Ordinal);
        Assert.Single(result.Error.TrimEnd('\n').Split('\n'));
        listener.Stop();
        await serving;
    }

    [Theory]
    [InlineData("ls")]
    [InlineData("show|a/1")]
    [InlineData("acquire|a/1")]
    [InlineData("renew|a/1|--lease|0123456789abcdef0123456789abcdef")]
    [InlineData("release|a/1|--lease|0123456789abcdef0123456789abcdef")]
    [InlineData("revoke|a/1|--reason|it hangs")]
    [InlineData("run|a/1|--|true")]
    [InlineData("run|a/1|--wait|1h|--|true")]
    [InlineData("watch")]
    public async Task ApiKey_ThatIsMissingOrWrong_IsToldSo(string line)
    {
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        var serving = RefuseAsync(listener);
        var address = $"http://{listener.LocalEndpoint}";

        var missing = await Called.LockCtlAsync(address, line.Split('|'));
        var other = Called.Begin(address, line.Split('|'), variables: ("LOCKACTORS_API_KEY", "lak_x"));
        var (code, _, wrong) = await other.EndAsync();

        Assert.Equal((ExitCodes.NoServer, ExitCodes.NoServer), (missing.Code, code));
        Assert.StartsWith(
            "lockctl: the API key is missing, set LOCKACTORS_API_KEY or --key-file: ",
            missing.Error,
            StringComparison.Ordinal);
        Assert.StartsWith(
            "lockctl: the API key is wrong, see LOCKACTORS_API_KEY or --key-file: ", wrong, StringComparison.Ordinal);
        Assert.All(new[] { missing.Error, wrong }, error =>
        {
            Assert.Single(error.TrimEnd('\n').Split('\n'));
            Assert.DoesNotContain("did not answer", error, StringComparison.Ordinal);
            Assert.Contains("returned HTTP 401 (No)", error, StringComparison.Ordinal);
        });
        listener.Stop();
        await serving;
    }

    [Fact]
    public void Failure_OfAnotherKind_IsToldAsTheServiceSaysIt()
    {
        var error = new LockUnavailableException("k", "one of three masters answers");

        Assert.Equal(error.Message, Session.Explain(error, "http://a", 503, "HTTP 503", true));
        Assert.Equal(error.Message, Session.Explain(error, null, null, null, true));
        Assert.Equal(
            "the API key does not allow this: http://a returned HTTP 403 (No)",
            Session.Explain(error, "http://a", 403, "HTTP 403 (No)", true));
    }

    private static void Log(
        StderrLogger<LockClient> log, string name, params IEnumerable<(string Name, object? Value)> values) => log.Log(
        LogLevel.Warning,
        new EventId(1, name),
        values.Select(static value => KeyValuePair.Create(value.Name, value.Value)),
        null,
        (_, _) => $"{name} as the library says it");

    private static Task ServeTlsAsync(TcpListener listener, X509Certificate2 certificate) => ServeAsync(
        listener,
        async stream =>
        {
            await using var tls = new SslStream(stream);
            await tls.AuthenticateAsServerAsync(certificate);
            await tls.ReadExactlyAsync(new byte[1]);
        });

    /// <summary>Lives, and refuses all else.</summary>
    private static Task RefuseAsync(TcpListener listener) => ServeAsync(
        listener,
        async stream =>
        {
            using var reader = new StreamReader(stream);
            var first = await reader.ReadLineAsync() ?? "";
            var length = 0;
            while (await reader.ReadLineAsync() is { Length: > 0 } header)
            {
                length = header.StartsWith("Content-Length: ", StringComparison.OrdinalIgnoreCase)
                    ? int.Parse(header["Content-Length: ".Length..], CultureInfo.InvariantCulture)
                    : length;
            }

            if (length > 0)
            {
                await reader.ReadBlockAsync(new char[length]);
            }

            var isLive = first.Contains("/health/live", StringComparison.Ordinal);
            var body = isLive ? """{"status":"live"}""" : """{"status":401,"detail":"No."}""";
            await stream.WriteAsync(System.Text.Encoding.ASCII.GetBytes(
                $"HTTP/1.1 {(isLive ? "200 OK" : "401 Unauthorized")}\r\nConnection: close\r\n"
                + $"Content-Type: application/{(isLive ? "" : "problem+")}json\r\n"
                + $"Content-Length: {body.Length}\r\n\r\n{body}"));
        });

    /// <summary>Serves one connection after another until the listener is stopped.</summary>
    private static async Task ServeAsync(TcpListener listener, Func<NetworkStream, Task> serve)
    {
        while (true)
        {
            try
            {
                using var client = await listener.AcceptTcpClientAsync();
                await serve(client.GetStream());
            }
            catch (Exception error) when (error is IOException or AuthenticationException)
            {
                // The client went away.
            }
            catch (Exception error) when (error is SocketException or InvalidOperationException)
            {
                // The listener was stopped, while it accepted or before.
                return;
            }
        }
    }
}

using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using System.Text;
using System.Text.Json.Nodes;
using LockActors.Cli.Processes;
using LockActors.TestKit;

namespace LockActors.Cli.Tests;

/// <summary>What lockctl does among the other tools of a shell, and with what its environment gives it.</summary>
public sealed class ShellTests(SharedServer shared) : IClassFixture<SharedServer>
{
    private readonly Server _server = shared.Server;

    [Theory]
    [InlineData("ls")]
    [InlineData("watch")]
    [InlineData("run|k|--|true")]
    public async Task Server_OfTheEnvironment_ThatIsNoAddress_IsAUsageError(string line)
    {
        var result = await Called.LockCtlAsync("nowhere", line.Split('|'));

        Assert.Equal(
            (ExitCodes.Usage, "lockctl: LOCKACTORS_SERVER: server 'nowhere' must be an address such as "
                + "http://127.0.0.1:8080\n"),
            (result.Code, result.Error));
    }

    [Fact]
    public async Task Watch_WhoseReaderHasGone_EndsAtTheNextEvent()
    {
        using var watch = Started.LockCtl(_server.Address, "watch", "--prefix", "piped/");
        var first = watch.ReadLineAsync();
        await _server.UseUntilAsync(() => first.IsCompleted, "the first event", "piped/1");
        Assert.NotNull(await first);

        watch.CloseOutput();

        await _server.UseUntilAsync(() => watch.HasExited, "the end of watch", "piped/1");
        Assert.Equal(ExitCodes.Signal + Libc.SigPipe, await watch.ExitCodeAsync());
    }

    [Fact]
    public async Task Watch_OfAServerThatIsNotReadyAgainAtOnce_GoesOn()
    {
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        var watch = Called.Begin($"http://{listener.LocalEndpoint}", ["watch", "--count", "2", "--json"]);

        var asked = new List<string>();
        foreach (var answer in new[] { EventOf("a"), Problem(503, "Not yet."), EventOf("b") })
        {
            asked.Add(await AnswerAsync(listener, answer));
        }

        var (code, output, error) = await watch.EndAsync();
        Assert.Equal(0, code);
        var lines = output.TrimEnd('\n').Split('\n');
        Assert.Equal(["a", "b"], lines.Select(line => (string?)JsonNode.Parse(line)!["key"]));
        Assert.Contains("HTTP 503 (Not yet); retrying", error, StringComparison.Ordinal);
        Assert.Contains("Last-Event-ID: a=1", asked[2], StringComparison.Ordinal);
    }

    [Fact]
    public async Task Watch_ThatIsRefused_SaysWhy()
    {
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        var watch = Called.Begin($"http://{listener.LocalEndpoint}", ["watch"]);

        await AnswerAsync(listener, Problem(401, "The API key is invalid."));

        var (code, _, error) = await watch.EndAsync();
        Assert.Equal(ExitCodes.NoServer, code);
        Assert.Contains("HTTP 401 (The API key is invalid", error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Bench_ThatIsRefused_IsToldOnce()
    {
        var keys = Path.GetTempFileName();
        await File.WriteAllTextAsync(keys, (await Called.LockCtlAsync(null, "key", "new")).Output.Split('\n')[1]);
        await using var server = await Server.StartAsync("--key-file", keys);

        var bench = await Called.LockCtlAsync(server.Address, "bench", "--time", "1s");

        File.Delete(keys);
        Assert.Equal(ExitCodes.NoServer, bench.Code);
        Assert.Contains("needs an API key", bench.Error, StringComparison.Ordinal);
        Assert.InRange(bench.Error.Split('\n').Length, 2, 5);
    }

    [Fact]
    public async Task Output_ThatCannotBeWritten_IsToldInALine()
    {
        var (code, _, error) = await ShellAsync("\"$@\" key new > /dev/full");

        Assert.Equal(ExitCodes.CannotWrite, code);
        Assert.StartsWith("lockctl: the output cannot be written: ", error, StringComparison.Ordinal);
        Assert.Single(error.TrimEnd('\n').Split('\n'));
    }

    [Theory]
    [InlineData("lockctl|", "run acquire renew")]
    [InlineData("lockctl|--json|sh", "show")]
    [InlineData("lockctl|ls|--p", "--prefix")]
    [InlineData("lockctl|--server|http|:|//127.0.0.1|:|8080|ls|--p", "--prefix")]
    [InlineData("lockctl|key|new|--r", "--role")]
    public async Task Completion_InBash_KnowsWhatMayFollow(string words, string offered)
    {
        // Bash itself breaks words at colons.
        var (code, output, error) = await ShellAsync(
            "eval \"$SCRIPT\"; IFS='|' read -ra COMP_WORDS <<< \"$WORDS|\"; "
            + "[[ $WORDS == *'|' ]] && COMP_WORDS+=(''); COMP_CWORD=$((${#COMP_WORDS[@]} - 1)); "
            + "_lockctl; echo \"${COMPREPLY[*]}\"",
            words);

        Assert.Equal((0, ""), (code, error));
        Assert.StartsWith(offered, output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Acquire_EvaluatedByAShell_GivesReleaseItsLease()
    {
        var (code, output, error) = await ShellAsync(
            $"export LOCKACTORS_SERVER={_server.Address}; eval \"$(\"$@\" acquire \"b'1 \\$(touch x)\")\"; "
            + "\"$@\" release \"$LOCK_KEY\" && echo \"$LOCK_KEY $LOCK_TOKEN\"");

        Assert.True(code == 0, error);
        Assert.Matches(@"^released\nb'1 \$\(touch x\) \d+\n$", output);
    }

    [Theory]
    [InlineData("release")]
    [InlineData("renew")]
    public async Task Lease_OfTheEnvironment_IsForItsOwnKeyAlone(string command)
    {
        var lease = (await _server.TakeAsync("leased")).LeaseId.Reveal();
        (string, string)[] variables = [("LOCK_LEASE", $"{lease}"), ("LOCK_KEY", "leased")];

        var other = await Called.Begin(_server.Address, [command, "a1"], variables: variables).EndAsync();
        var own = await Called.Begin(_server.Address, [command, "leased"], variables: variables).EndAsync();

        Assert.Equal(
            (ExitCodes.Usage, "",
                "lockctl: LOCK_LEASE is the lease of 'leased'; give the lease of 'a1' with --lease\n"),
            other);
        Assert.Equal((ExitCodes.Ok, ""), (own.Code, own.Error));
    }

    [Theory]
    [InlineData("lockctl|acquire|team/", "team/a team/b")]
    [InlineData("lockctl|acquire|--t", "--ttl")]
    [InlineData("lockctl|ls|", "--prefix")]
    public async Task Completion_InBash_AsksForKeysWhereOneStands(string words, string offered)
    {
        var (code, output, error) = await ShellAsync(
            "lockctl() { echo \"asked: $*\" >&3; printf 'team/a\\nteam/b\\n'; }; exec 3>&2; "
            + "eval \"$SCRIPT\"; IFS='|' read -ra COMP_WORDS <<< \"$WORDS|\"; "
            + "[[ $WORDS == *'|' ]] && COMP_WORDS+=(''); COMP_CWORD=$((${#COMP_WORDS[@]} - 1)); "
            + "COMP_LINE=\"${WORDS//|/ }\"; COMP_POINT=${#COMP_LINE}; _lockctl; echo \"${COMPREPLY[*]}\"",
            words);

        Assert.Equal(0, code);
        Assert.StartsWith(offered, output, StringComparison.Ordinal);
        Assert.Equal(
            offered.Contains('/', StringComparison.Ordinal)
                ? "asked: complete-keys -- lockctl acquire team/ team/\n"
                : "",
            error);
    }

    [Fact]
    public async Task RunScript_AskedForHelp_SaysItAndSucceeds()
    {
        var (code, output, error) = await ShellAsync(
            "until [[ -f run.sh ]]; do cd ..; done; ./run.sh --help; echo \"$?\"; ./run.sh --frob");

        Assert.Equal(64, code);
        Assert.Matches("^Usage: ./run.sh .*\n0\n$", output);
        Assert.StartsWith("run.sh: unknown flag '--frob'. Usage: ", error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task RunScript_OfAClusterWhoseSilosDie_SaysSoAndFails()
    {
        // A runtime that ends as a silo does that was declared dead.
        var (_, output, error) = await ShellAsync(
            "until [[ -f run.sh ]]; do cd ..; done; bin=$(mktemp -d); trap 'rm -r $bin' EXIT; "
            + "printf '#!/bin/sh\\nexit 134\\n' >$bin/dotnet; chmod +x $bin/dotnet; "
            + "PATH=$bin:$PATH eng/cluster.sh silo.dll --silos 2 --redis 127.0.0.1:1; echo \"$?\"");

        Assert.Equal("1\n", output);
        Assert.StartsWith("Only 0 of 2 silos started, so the cluster ends.", error, StringComparison.Ordinal);
    }

    /// <summary>Runs a script whose arguments are the command that starts lockctl.</summary>
    /// <param name="script">The script.</param>
    /// <param name="words">The words of a command line to complete, which the script gets with lockctl's own script
    /// for bash.</param>
    private static async Task<(int Code, string Output, string Error)> ShellAsync(string script, string words = "")
    {
        var lockctl = Executables.Of(Started.Words);
        var start = new ProcessStartInfo(
            "bash", ["--norc", "-c", script, "bash", lockctl.FileName, .. lockctl.ArgumentList])
        {
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            WorkingDirectory = AppContext.BaseDirectory,
        };
        start.Environment["WORDS"] = words;
        start.Environment["SCRIPT"] = words.Length == 0
            ? ""
            : (await Called.LockCtlAsync(null, "completion", "bash")).Output;
        using var shell = Process.Start(start)!;
        var error = shell.StandardError.ReadToEndAsync();
        var output = await shell.StandardOutput.ReadToEndAsync().WaitAsync(Started.Patience);
        await shell.WaitForExitAsync().WaitAsync(Started.Patience);
        return (shell.ExitCode, output, await error);
    }

    private static string EventOf(string key) =>
        "HTTP/1.1 200 OK\r\nContent-Type: text/event-stream\r\nConnection: close\r\n\r\n"
        + $"id: {key}=1\nevent: granted\ndata: {{\"kind\":\"granted\",\"key\":\"{key}\"}}\n\n";

    private static string Problem(int status, string detail)
    {
        var body = $"{{\"status\":{status},\"detail\":\"{detail}\"}}";
        return $"HTTP/1.1 {status} No\r\nContent-Type: application/problem+json\r\nConnection: close\r\n"
            + $"Content-Length: {body.Length}\r\n\r\n{body}";
    }

    /// <summary>Answers the next request; what was asked.</summary>
    private static async Task<string> AnswerAsync(TcpListener listener, string answer)
    {
        using var client = await listener.AcceptTcpClientAsync().WaitAsync(Started.Patience);
        var stream = client.GetStream();
        var asked = new StringBuilder();
        var bytes = new byte[4096];
        while (!asked.ToString().EndsWith("\r\n\r\n", StringComparison.Ordinal))
        {
            var read = await stream.ReadAsync(bytes).AsTask().WaitAsync(Started.Patience);
            Assert.NotEqual(0, read);
            asked.Append(Encoding.ASCII.GetString(bytes, 0, read));
        }

        await stream.WriteAsync(Encoding.ASCII.GetBytes(answer));
        return asked.ToString();
    }
}

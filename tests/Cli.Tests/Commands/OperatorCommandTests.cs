using System.Collections.Concurrent;
using System.Text.Json;
using LockActors.Cli.Commands;
using LockActors.TestKit;
using Microsoft.AspNetCore.Http;

namespace LockActors.Cli.Tests;

/// <summary>key new, revoke, watch, bench and completion.</summary>
public sealed class OperatorCommandTests(SharedServer shared) : IClassFixture<SharedServer>, IDisposable
{
    private const int SigInt = 2;

    private readonly Server _server = shared.Server;
    private readonly string _file = Path.GetTempFileName();
    private readonly string _secret = Path.GetTempFileName();

    public void Dispose()
    {
        File.Delete(_file);
        File.Delete(_secret);
    }

    [Fact]
    public async Task Key_OfKeyNew_OpensAServerForItsPrefix_FromAFile()
    {
        var made = await Called.LockCtlAsync(
            null, "key", "new", "--role", "admin", "--prefix", "a/", "--name", "ci", "--json");
        var (key, line) = (Field(made.Output, "key"), Field(made.Output, "line"));
        await File.WriteAllTextAsync(_file, $"# keys\n{line}\n");
        await File.WriteAllTextAsync(_secret, key + "\n");
        await using var server = await Server.StartAsync("--key-file", _file);

        var without = await Called.LockCtlAsync(server.Address, "ls");
        var taken = await Called.LockCtlAsync(server.Address, "acquire", "a/1", "--ttl", "10m", "--key-file", _secret);
        var foreign = await Called.LockCtlAsync(
            server.Address, "run", "b/1", "--wait", "1h", "--key-file", _secret, "--", "true");
        var revoked = await Called.LockCtlAsync(
            server.Address, "revoke", "a/1", "--reason", "it hangs", "--key-file", _secret);
        var again = await Called.LockCtlAsync(
            server.Address, "revoke", "a/1", "--reason", "it hangs", "--key-file", _secret, "--json");
        var denied = await Called.LockCtlAsync(server.Address, "revoke", "a/1", "--reason", "it hangs");

        Assert.StartsWith("name=ci role=admin sha256=", line, StringComparison.Ordinal);
        Assert.EndsWith(" prefix=a/", line, StringComparison.Ordinal);
        Assert.Equal((ExitCodes.NoServer, ExitCodes.Ok), (without.Code, taken.Code));
        Assert.Contains("needs an API key", without.Error, StringComparison.Ordinal);
        Assert.Equal(ExitCodes.NoServer, foreign.Code);
        Assert.Contains("outside the prefixes", foreign.Error, StringComparison.Ordinal);
        Assert.Equal((0, "revoked\n"), (revoked.Code, revoked.Output));
        Assert.Equal((ExitCodes.Lost, "{\"status\":\"notHeld\"}\n"), (again.Code, again.Output));
        Assert.Contains("needs an API key", denied.Error, StringComparison.Ordinal);
        Assert.All(
            new[] { without, taken, foreign, revoked, again, denied },
            result => Assert.DoesNotContain(key, result.Output + result.Error, StringComparison.Ordinal));
    }

    [Fact]
    public async Task Output_OfKeyNew_InAFile_IsTheKeyFileOfServerAndLockctl()
    {
        var made = await Called.LockCtlAsync(null, "key", "new", "--name", "night shift 夜勤");
        await File.WriteAllTextAsync(_file, made.Output);
        await using var server = await Server.StartAsync("--key-file", _file);

        var taken = await Called.LockCtlAsync(server.Address, "acquire", "k", "--key-file", _file);
        var other = Called.Begin(
            server.Address, ["show", "k"], variables: ("LOCKACTORS_API_KEY", await File.ReadAllTextAsync(_file)));

        Assert.Equal((0, ""), (taken.Code, taken.Error));
        Assert.Equal(0, (await other.EndAsync()).Code);
    }

    [Theory]
    [InlineData("KEY\n", null)]
    [InlineData("\n  KEY \r\n\r\n", null)]
    [InlineData("# of the night shift\nKEY\nname=a sha256=HASH\n", null)]
    [InlineData("name=a sha256=HASH\nKEY", null)]
    [InlineData("name=a sha256=HASH\n", "holds the server's line of an API key, not the key itself (lak_...)")]
    [InlineData("KEY\nKEY2\n", "holds 2 API keys; lockctl needs a file with one")]
    [InlineData("hello\nthis is text\n", "holds no API key")]
    [InlineData("", "holds no API key")]
    public async Task KeyFile_HoldsOneKey_BesideWhatServersRead(string text, string? problem)
    {
        var made = text.Replace("KEY", "lak_x", StringComparison.Ordinal)
            .Replace("HASH", new string('0', 64), StringComparison.Ordinal);
        await File.WriteAllTextAsync(_secret, made);

        var (code, _, error) = await Called.LockCtlAsync(_server.Address, "ls", "--key-file", _secret);

        Assert.Equal(problem is null ? 0 : ExitCodes.Usage, code);
        Assert.Contains(problem ?? "", error, StringComparison.Ordinal);
        Assert.DoesNotContain("lak_x", error, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("--role takes read, lock or admin", "key|new|--role|root")]
    [InlineData("its name is not valid: it has 2000 characters; the limit is 64", "key|new|--name|LONG")]
    [InlineData("the key cannot be created: its prefix", "key|new|--prefix|")]
    [InlineData("'--reason'", "revoke|k")]
    [InlineData("reason must not be only white space", "revoke|k|--reason| ")]
    [InlineData("--token takes a whole number", "revoke|k|--reason|x|--token|0")]
    [InlineData("cannot be read", "ls|--key-file|/no/such/file")]
    [InlineData("holds no API key", "ls|--key-file|/dev/null")]
    [InlineData("--state takes one of free, held, granting", "ls|--state|taken")]
    [InlineData("--holder has 2000 characters; the limit is", "ls|--owner|LONG")]
    [InlineData("--kinds takes kinds separated by commas, not 'taken': granted, reentered", "watch|--kinds|lost,taken")]
    [InlineData("--prefix has 2000 characters; the limit is 512", "watch|--prefix|LONG")]
    [InlineData("--workers takes 1 to 10000", "bench|--workers|0")]
    [InlineData("'tcsh'", "completion|tcsh")]
    public async Task BadInput_IsAUsageError(string names, string line)
    {
        var result = await Called.LockCtlAsync(
            "http://127.0.0.1:1",
            line.Replace("LONG", new string('x', 2000), StringComparison.Ordinal).Split('|'));

        Assert.Equal(ExitCodes.Usage, result.Code);
        Assert.Contains(names, result.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Watch_OfAPrefix_ShowsItsEventsOnly_AndEndsAtItsCount()
    {
        var watch = Called.Begin(_server.Address, ["watch", "--prefix", "own/", "--count", "2", "--json"]);
        await _server.UseUntilAsync(() => watch.HasEnded, "the end of watch", "elsewhere/1", "own/1");
        var (code, output, _) = await watch.EndAsync();

        Assert.Equal(0, code);
        var lines = output.TrimEnd('\n').Split('\n');
        Assert.Equal(2, lines.Length);
        Assert.All(lines, line => Assert.Equal("own/1", Field(line, "key")));
    }

    [Fact]
    public async Task Watch_OfKinds_ShowsTheseOnly()
    {
        var watch = Called.Begin(
            _server.Address, ["watch", "--prefix", "kinds/", "--kinds", "released,Lost", "--count", "2", "--json"]);
        await _server.UseUntilAsync(() => watch.HasEnded, "the end of watch", "kinds/1");
        var (code, output, _) = await watch.EndAsync();

        Assert.Equal(0, code);
        var lines = output.TrimEnd('\n').Split('\n');
        Assert.Equal(["released", "released"], lines.Select(line => Field(line, "kind")));
    }

    /// <summary>The server may be of a later release, and know a mode that this one does not.</summary>
    [Theory]
    [InlineData("""{"kind":"granted","at":"2026-11-21T16:34:40Z","key":"k","holder":"me","token":7}""", "k me token 7")]
    [InlineData(
        """{"kind":"queued","at":"2026-11-21T16:34:40Z","key":"k","holder":"me","mode":"shared","colour":"red"}""",
        "k me mode shared")]
    [InlineData(
        """{"kind":"granted","at":"2026-11-21T16:34:40Z","key":"k","holder":"me","mode":"new","token":7}""",
        "k me mode new token 7")]
    public async Task Watch_TellsTheModeOfAnEvent_WhereItHasOne(string sent, string told)
    {
        await using var server = new FakeServer(context =>
        {
            context.Response.ContentType = "text/event-stream";
            return context.Response.WriteAsync($"data: {sent}\n\n");
        });
        await server.StartAsync();

        var (code, output, _) = await Called.LockCtlAsync(server.Address, "watch", "--count", "1");

        Assert.Equal(0, code);
        Assert.EndsWith($" {told}\n", output, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("--json", """^\{"pairs":[1-9]\d*,.*"failed":0\}\n$""")]
    [InlineData("--hot", @"^\d+ pairs/s; p50 [\d.]+ ms, p99 [\d.]+ ms, longest [\d.]+ ms; 0 failed\n$")]
    public async Task Bench_AgainstAServer_ReportsPairs(string option, string report)
    {
        await using var server = await Server.StartAsync();
        var clock = new SimClock();
        var bench = Called.Begin(server.Address, ["bench", "--workers", "4", "--time", "500ms", option], clock);
        await Poll.UntilAsync(
            async () => (await server.Service.ListAsync(new LockQuery())).Locks
                .Any(found => found.WaiterCount > 0 || found.Key.Value.EndsWith("/1", StringComparison.Ordinal)),
            "workers that are at it", Started.Patience);

        // The second to warm up and the time to measure, which is less than an answer may take.
        clock.Advance(2);

        var (code, output, error) = await bench.EndAsync();
        Assert.Equal((0, ""), (code, error));
        Assert.Matches(report, output);
        Assert.Empty((await server.Service.ListAsync(new LockQuery { State = LockState.Held })).Locks);
    }

    /// <summary>Each count includes the key of the trial pair, which is also the hot key.</summary>
    [Theory]
    [InlineData(4)]
    [InlineData(1, "--hot")]
    [Trait(TestLength.Name, TestLength.Medium)]
    public async Task Bench_OfThreeWorkers_UsesTheirKeysUnderItsPrefix(int keys, params string[] options)
    {
        var used = new ConcurrentQueue<LockKey>();
        await using var server = await Server.StartAsync(null, service => Interposed.Before(service, (method, args) =>
        {
            if (method == nameof(ILockService.AcquireAsync))
            {
                used.Enqueue((LockKey)args[0]!);
            }

            return null;
        }));

        var told = await Called.LockCtlAsync(
            server.Address, ["bench", "--workers", "3", "--time", "1ms", "--prefix", "mine/", .. options]);

        Assert.Equal(0, told.Code);
        Assert.Equal(keys, used.Distinct().Count(static key => key.Value.Split('/')[0] == "mine"));
    }

    [Fact]
    public async Task Revoke_WithAReason_SendsItToTheServer()
    {
        var body = "";
        await using var server = new FakeServer(async context =>
        {
            using var reader = new StreamReader(context.Request.Body);
            body += await reader.ReadToEndAsync();
        });
        await server.StartAsync();

        await Called.LockCtlAsync(server.Address, "revoke", "k", "--reason", "it hangs");

        Assert.Contains("\"reason\":\"it hangs\"", body, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Interrupt_WhileAcquireWaits_LeavesTheQueue()
    {
        await _server.TakeAsync("interrupted");
        var waiting = Called.Begin(_server.Address, ["acquire", "interrupted"]);
        await _server.WaitersAsync("interrupted", 1);

        waiting.Signals.Take(SigInt);

        Assert.Equal(ExitCodes.Signal + SigInt, (await waiting.EndAsync()).Code);
        await _server.WaitersAsync("interrupted", 0);
    }

    [Theory]
    [InlineData("bash", "complete -o default -F _lockctl lockctl")]
    [InlineData("zsh", "bashcompinit")]
    [InlineData("zsh", "&& compinit")]
    [InlineData("fish", "complete -c lockctl -n '__fish_seen_subcommand_from key' -a new")]
    public async Task Completion_OfAShell_KnowsCommandsAndOptions(string shell, string has)
    {
        var result = await Called.LockCtlAsync(null, "completion", shell);

        Assert.Equal(0, result.Code);
        Assert.Contains(has, result.Output, StringComparison.Ordinal);
        string[] commands = ["run", "acquire", "renew", "release", "ls", "show", "revoke", "watch", "bench"];
        foreach (var command in commands)
        {
            Assert.Contains(command, result.Output, StringComparison.Ordinal);
        }
    }

    [Fact]
    public void Progress_OfAWaiter_TellsPlaceTimeAndHolder()
    {
        var found = new LockSnapshot
        {
            Key = "k",
            State = LockState.Held,
            Holder = new HolderSnapshot
            {
                Name = "other",
                Token = new FencingToken(1),
                HeldFor = TimeSpan.FromSeconds(61),
            },
            WaiterCount = 3,
            Waiters =
            [
                new WaiterSnapshot { Name = "first", Position = 1 },
                new WaiterSnapshot { Name = "me", Position = 2 },
            ],
        };

        Assert.Equal(
            "lock 'k': place 2 of 3, 5.0s, held by other for 1m01s",
            WaitProgress.Describe(found, "me", TimeSpan.FromSeconds(5)));
        Assert.StartsWith(
            "lock 'k': waiting, 5.0s", WaitProgress.Describe(found, "?", TimeSpan.FromSeconds(5)),
            StringComparison.Ordinal);
    }

    private static string Field(string json, string name) =>
        JsonSerializer.Deserialize<JsonElement>(json).GetProperty(name).GetString()!;
}

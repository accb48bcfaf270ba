using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Http;

namespace LockActors.Cli.Tests;

/// <summary>lockctl shows what a server sent. A terminal would obey escape sequences in it.</summary>
public sealed class UntrustedServerTests : IAsyncLifetime
{
    /// <summary>Sets the title of a terminal; clears it, as one letter and as two; turns the rest of the line
    /// around.</summary>
    private const string Evil = "x\u001b]0;title\u0007\u009b2J\u001b[2J\u202eend";

    private readonly FakeServer _server;
    private string _holder = Evil;
    private string _key = "k";

    public UntrustedServerTests() => _server = new FakeServer(AnswerAsync);

    public Task InitializeAsync() => _server.StartAsync();

    public async Task DisposeAsync() => await _server.DisposeAsync();

    [Theory]
    [InlineData("ls")]
    [InlineData("ls|--json")]
    [InlineData("show|k")]
    [InlineData("show|k|--json")]
    [InlineData("status")]
    [InlineData("status|--json")]
    [InlineData("watch|--count|1")]
    [InlineData("watch|--count|1|--json")]
    [InlineData("acquire|k|--wait|0")]
    [InlineData("renew|k|--lease|0123456789abcdef0123456789abcdef")]
    public async Task EscapeSequences_OfAServer_ReachNoTerminal(string line)
    {
        var (_, output, error) = await Called.LockCtlAsync(_server.Address, line.Split('|'));

        Assert.DoesNotContain(
            output + error, letter => letter != '\n' && (char.IsControl(letter) || letter == '\u202e'));
        Assert.Contains(@"\u001B", output + error, StringComparison.OrdinalIgnoreCase);
    }

    [Theory]
    [InlineData("ls", "")]
    [InlineData("ls", "a\u001bb")]
    [InlineData("show|k", "other")]
    [InlineData("watch|--count|1|--json", null)]
    [InlineData("ls", null)]
    public async Task Answer_ThatCannotBeRead_IsToldInALine(string line, string? key)
    {
        (_key, _holder) = (key!, key!);

        var (code, _, error) = await Called.LockCtlAsync(_server.Address, line.Split('|'));

        Assert.Equal(ExitCodes.NoServer, code);
        Assert.StartsWith("lockctl: ", error, StringComparison.Ordinal);
        Assert.Single(error.TrimEnd('\n').Split('\n'));
    }

    private Task AnswerAsync(HttpContext context)
    {
        var path = context.Request.Path.Value!;
        var item = new JsonObject
        {
            ["key"] = _key,
            ["state"] = "held",
            ["member"] = Evil,
            ["holder"] = new JsonObject { ["name"] = _holder, ["token"] = 7 },
        };
        if (path == "/v1/events")
        {
            // As it is, without the escapes that JSON asks for.
            context.Response.ContentType = "text/event-stream";
            var data = _key is null
                ? "{\"kind\":"
                : $"{{\"kind\":\"granted\",\"at\":\"2026-01-01T00:00:00Z\",\"key\":\"k\",\"holder\":\"{Raw}\"}}";
            return context.Response.WriteAsync($"id: a=1\nevent: granted\ndata: {data}\n\n");
        }

        var (status, answer) = path switch
        {
            "/health/live" => (200, new JsonObject { ["status"] = "live" }),
            "/health/ready" => (503, new() { ["status"] = "notReady", ["failing"] = new JsonArray(Evil) }),
            "/v1/locks" => (200, new() { ["locks"] = new JsonArray(item) }),
            "/v1/locks/k" when HttpMethods.IsGet(context.Request.Method) => (200, item),
            _ => (400, new() { ["detail"] = Evil, ["field"] = "key" }),
        };
        context.Response.StatusCode = status;
        context.Response.ContentType = status == 400 ? "application/problem+json" : "application/json";
        return context.Response.WriteAsync(answer.ToJsonString());
    }

    /// <summary>What JSON allows to stand in a text as it is.</summary>
    private static string Raw => Evil.Replace("\u001b", "\\u001b", StringComparison.Ordinal)
        .Replace("\u0007", "\\u0007", StringComparison.Ordinal);
}

using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Http;

namespace LockActors.Cli.Tests;

/// <summary>lockctl ls against a server whose locks have the times that a test gives them, two on a page.</summary>
public sealed class ListTests : IAsyncLifetime
{
    private const int PageSize = 2;
    private const int Minute = 60_000;

    private readonly FakeServer _server;
    private readonly List<string> _asked = [];
    private readonly JsonObject[] _locks =
    [
        Lock("a", heldForMs: 5_000, waiters: 3, longestWaitMs: 2_000),
        Lock("b", heldForMs: 90 * Minute, waiters: 1, longestWaitMs: 80 * Minute, mode: "shared"),
        new() { ["key"] = "c", ["state"] = "paused", ["waiterCount"] = 7, ["longestWaitMs"] = 30_000 },
        Lock("d", heldForMs: 12 * Minute, waiters: 0, mode: "upgradeable"),
        Lock("e", heldForMs: 12 * Minute, waiters: 1, mode: "semaphore"),
    ];

    public ListTests() => _server = new FakeServer(AnswerAsync);

    public Task InitializeAsync() => _server.StartAsync();

    public async Task DisposeAsync() => await _server.DisposeAsync();

    /// <summary>Scripts read the first six columns by their place.</summary>
    [Fact]
    public async Task List_ShowsTheTimesAndTheModeOfLocks_AfterItsFirstColumns()
    {
        var (code, output, _) = await ListAsync();

        Assert.Equal(0, code);
        Assert.Equal(
            """
            KEY  STATE   HOLDER  TOKEN  LEFT   WAITING  HELD FOR  LONGEST WAIT  MODE
            a    held    job     7      30.0s  3        5.0s      2.0s          exclusive
            b    held    job     7      30.0s  1        1h30m     1h20m         shared
            c    paused  -       -      -      7        -         30.0s         -
            d    held    job     7      30.0s  0        12m00s    -             upgradeable
            e    held    job     7      30.0s  1        12m00s    -             semaphore

            """.ReplaceLineEndings("\n"),
            output);
    }

    [Theory]
    [InlineData("held", "b d e a c")]
    [InlineData("wait", "b c a d e")]
    [InlineData("WAITERS", "c a b e d")]
    public async Task List_Sorted_HasTheLongestOfAllPagesFirst(string order, string expected)
    {
        var table = await ListAsync("--sort", order);
        var json = await ListAsync("--sort", order, "--json");

        Assert.Equal(expected.Split(' '), table.Output.TrimEnd('\n').Split('\n')[1..].Select(line => line[..1]));
        Assert.Equal(
            expected.Split(' '),
            json.Output.TrimEnd('\n').Split('\n').Select(line => (string?)JsonNode.Parse(line)!["key"]));
    }

    [Fact]
    public async Task List_OfLongHeldLocks_AsksTheServerForThem()
    {
        await ListAsync("--held-longer-than", "10m");

        Assert.All(_asked, query => Assert.Contains("&heldLongerThanMs=600000", query, StringComparison.Ordinal));
        Assert.Equal(3, _asked.Count);
    }

    private static JsonObject Lock(
        string key, long heldForMs, int waiters, long? longestWaitMs = null, string? mode = null)
    {
        var holder = new JsonObject
        {
            ["name"] = "job",
            ["token"] = 7,
            ["ttlMs"] = 30_000,
            ["heldForMs"] = heldForMs,

            // The time to the next grant, which is later than the end of the time to live.
            ["expiresInMs"] = 30_250,
        };
        var found = new JsonObject
        {
            ["key"] = key,
            ["state"] = "held",
            ["holder"] = holder,
            ["waiterCount"] = waiters,
        };

        if (mode is not null)
        {
            holder["mode"] = mode;
        }

        // An earlier release does not tell it.
        if (longestWaitMs is not null)
        {
            found["longestWaitMs"] = longestWaitMs;
        }

        return found;
    }

    private Task<(int Code, string Output, string Error)> ListAsync(params string[] options) =>
        Called.LockCtlAsync(_server.Address, ["ls", .. options]);

    private Task AnswerAsync(HttpContext context)
    {
        _asked.Add(context.Request.QueryString.Value!);
        var after = context.Request.Query["after"].ToString();
        var rest = _locks.Where(found => string.CompareOrdinal((string?)found["key"], after) > 0).ToArray();
        var page = new JsonObject
        {
            ["locks"] = new JsonArray([.. rest.Take(PageSize).Select(static found => found.DeepClone())]),
        };
        if (rest.Length > PageSize)
        {
            page["next"] = (string?)rest[PageSize - 1]["key"];
        }

        context.Response.ContentType = "application/json";
        return context.Response.WriteAsync(page.ToJsonString());
    }
}

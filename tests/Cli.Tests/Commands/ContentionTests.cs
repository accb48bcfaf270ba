using System.Globalization;
using System.Text.Json;
using LockActors.Actors;
using LockActors.Cli.Commands;
using LockActors.TestKit;
using Microsoft.AspNetCore.Http;

namespace LockActors.Cli.Tests;

/// <summary>lockctl contention, and the trace in lockctl show.</summary>
public sealed class ContentionTests
{
    [Fact]
    public async Task Describe_AfterTwoIncidents_NamesTheirCauses()
    {
        var clock = new SimClock();
        using var service = new LocalLockService(time: clock);
        await ShopIncidents.RunAsync(service, clock);

        var text = new ContentionText(TimeZoneInfo.Utc).Describe(await service.ContentionAsync());

        Assert.Matches(@"\nstock/\* +2m00s +2 .* 20 +0 +0 +0 +0\n", text);
        Assert.Contains(
            "restock caused 100% of the waiting on stock/*\n"
            + "the mean hold of orders/* rose from 500ms to 2.5s between 00:06 and 00:07; its main holder is order\n",
            text,
            StringComparison.Ordinal);
        Assert.Matches($"TRACE\n00:02:00 +stock/lamp +restock/lamp +1m00s +21 +20 +- +{ShopIncidents.Trace}\n", text);
    }

    [Fact]
    public async Task Describe_OfASaturatedLock_GivesItsRatesAndRefusals()
    {
        var clock = new SimClock();
        using var service = new LocalLockService(time: clock);
        await SaturatedLock.RunAsync(service, clock);

        var text = new ContentionText(TimeZoneInfo.Utc).Describe(await service.ContentionAsync());

        Assert.Matches(@"\napi/\* +15(\.0)?s +25 +208ms +208ms .* 75 +0 +0 +0 +25\n", text);
        Assert.Contains(
            "75 of the requests for api/* timed out, because it was saturated with 100 requests and 25 grants a minute",
            text,
            StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("", "")]
    [InlineData(""" "unreachable":["S0"], """, "S0 did not answer or runs an earlier release")]
    [InlineData(""" "outdated":["S1"],"lost":["S2"], """, "S1 runs release 0.7.*\\n.*S2 has crashed")]
    public async Task Contention_WithFamiliesOfRelease07_ShowsNoFailureCounts(string members, string warnings)
    {
        const string Empty = """{"count":0,"buckets":[]}""";
        await using var server = new FakeServer(context => context.Response.WriteAsync(
            $$"""
            {"stepMs":60000,{{members}}"families":[{"name":"a/*","grants":3,"wait":{{Empty}},"hold":{{Empty}},
            "holders":[],"incidents":[],"points":[]}]}
            """));
        await server.StartAsync();

        var (code, output, error) = await Called.LockCtlAsync(server.Address, "contention");

        Assert.Equal(ExitCodes.Ok, code);
        Assert.Matches(@"\na/\* +0ms +3 .* 0 +0 +- +- +-\n", output);
        Assert.Matches(warnings.Length == 0 ? "^$" : warnings, error);
    }

    [Fact]
    public async Task Contention_AtAServerOfRelease06_NamesTheReleaseThatItNeeds()
    {
        await using var server = new FakeServer(static context => Results.NotFound().ExecuteAsync(context));
        await server.StartAsync();

        var (code, _, error) = await Called.LockCtlAsync(server.Address, "contention");

        Assert.NotEqual(ExitCodes.Ok, code);
        Assert.Contains("needs a server of release 0.7 or later", error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Contention_WithOptions_AsksForThatPeriodAndPrefix()
    {
        await using var server = await Server.StartAsync();
        await server.TakeAsync("a&b/1");
        await server.TakeAsync("a/1");

        var json = await Called.LockCtlAsync(server.Address, "contention", "--from=3h", "--prefix=a&", "--json");
        var earlier = await Called.LockCtlAsync(server.Address, "contention", "--to=2h");
        var reversed = await Called.LockCtlAsync(server.Address, "contention", "--from=1h", "--to=2h");

        var report = JsonSerializer.Deserialize<JsonElement>(json.Output);
        var family = Assert.Single(report.GetProperty("families").EnumerateArray());
        Assert.Equal("a&b/*", family.GetProperty("name").GetString());
        Assert.Equal(900_000, report.GetProperty("stepMs").GetDouble());
        Assert.EndsWith("no lock was used\n", earlier.Output, StringComparison.Ordinal);
        Assert.Equal((ExitCodes.Usage, "lockctl: --from must be before to.\n"), (reversed.Code, reversed.Error));
    }

    [Theory]
    [InlineData("90m", "2025-12-31T22:30:00")]
    [InlineData("15:00", "2025-12-31T15:00:00")]
    [InlineData("2025-12-31T15:00+02:00", "2025-12-31T13:00:00")]
    [InlineData("25h", null)]
    [InlineData("noon", null)]
    public void Parse_ReadsEachFormOfATime(string text, string? utc) => Assert.Equal(
        utc, TimeText.Parse(text, new SimClock())?.UtcDateTime.ToString("s", CultureInfo.InvariantCulture));

    [Fact]
    public async Task Show_OfATracedHolder_HasItsTrace()
    {
        await using var server = await Server.StartAsync();
        using (ShopIncidents.StartTrace())
        {
            await server.TakeAsync("k");
        }

        var shown = await Called.LockCtlAsync(server.Address, "show", "k");

        Assert.Matches($"\ntrace +{ShopIncidents.Trace}\n", shown.Output);
    }
}

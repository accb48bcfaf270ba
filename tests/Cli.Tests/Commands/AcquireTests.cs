using System.Text.Json;
using System.Text.RegularExpressions;
using LockActors.Wire;

namespace LockActors.Cli.Tests;

/// <summary>acquire, renew, release, ls and show against a server.</summary>
public sealed class AcquireTests(SharedServer shared) : IClassFixture<SharedServer>
{
    private readonly Server _server = shared.Server;

    [Fact]
    public async Task Lock_TakenRenewedAndReleased_ByItsLease()
    {
        var taken = await Called.LockCtlAsync(_server.Address, "acquire", "a/b", "--holder", "me", "--ttl", "10m");
        var lines = taken.Output.TrimEnd('\n').Split('\n');
        Assert.StartsWith("LOCK_LEASE=", lines[0], StringComparison.Ordinal);
        Assert.StartsWith("LOCK_TOKEN=", lines[1], StringComparison.Ordinal);
        var lease = lines[0]["LOCK_LEASE=".Length..];

        var renewed = await Called.LockCtlAsync(_server.Address, "renew", "a/b", "--lease", lease, "--ttl", "10m");
        var listed = await Called.LockCtlAsync(_server.Address, "ls", "--prefix", "a/");
        var shown = await Called.LockCtlAsync(_server.Address, "show", "a/b");
        var released = await Called.LockCtlAsync(_server.Address, "release", "a/b", "--lease", lease);
        var again = await Called.LockCtlAsync(_server.Address, "release", "a/b", "--lease", lease);
        var late = await Called.LockCtlAsync(_server.Address, "renew", "a/b", "--lease", lease);

        Assert.Equal((0, 0, 0, 0), (taken.Code, renewed.Code, listed.Code, shown.Code));
        Assert.StartsWith("renewed, valid for ", renewed.Output, StringComparison.Ordinal);
        Assert.Matches(
            @"^KEY +STATE +HOLDER +TOKEN +LEFT +WAITING .+\na/b +held +me +\d+ +\S+ +0 .+\n$", listed.Output);
        Assert.Contains("holder", shown.Output, StringComparison.Ordinal);
        Assert.Equal((0, "released\n"), (released.Code, released.Output));
        Assert.Equal((0, "released\n"), (again.Code, again.Output));
        Assert.Equal((ExitCodes.Lost, "lost (released)\n"), (late.Code, late.Output));
    }

    [Fact]
    public async Task Ttl_OfAcquireAndOfRenew_BecomesThatOfTheLease()
    {
        var taken = await Called.LockCtlAsync(_server.Address, "acquire", "ttl", "--ttl", "7m");
        Assert.Equal(TimeSpan.FromMinutes(7), (await _server.Service.GetAsync("ttl")).Holder?.Ttl);
        var lease = taken.Output.Split('\n')[0]["LOCK_LEASE=".Length..];

        await Called.LockCtlAsync(_server.Address, "renew", "ttl", "--lease", lease, "--ttl", "8m");

        Assert.Equal(TimeSpan.FromMinutes(8), (await _server.Service.GetAsync("ttl")).Holder?.Ttl);
    }

    [Theory]
    [InlineData("renew", "renewed")]
    [InlineData("release", "released")]
    public async Task Json_OfACommandOnALease_HasItsStatus(string command, string status)
    {
        var lease = (await _server.TakeAsync(command)).LeaseId.Reveal();

        var told = await Called.LockCtlAsync(_server.Address, command, command, "--lease", lease, "--json");

        Assert.Equal(status, JsonSerializer.Deserialize<JsonElement>(told.Output).GetProperty("status").GetString());
    }

    [Theory]
    [InlineData("acquire", "server/named")]
    [InlineData("ls")]
    [InlineData("status")]
    public async Task Server_OnTheCommandLine_OverridesTheVariable(params string[] line)
    {
        var told = await Called.LockCtlAsync("http://127.0.0.1:1", [.. line, "--server", _server.Address]);

        Assert.Equal((0, ""), (told.Code, told.Error));
    }

    [Fact]
    public async Task Json_IsThatOfTheApi()
    {
        var taken = await Called.LockCtlAsync(_server.Address, "acquire", "j/k", "--json", "--ttl", "10m");
        var busy = await Called.LockCtlAsync(_server.Address, "acquire", "j/k", "--json", "--wait", "0s");
        Assert.StartsWith("lockctl: Lock 'j/k' was not acquired within 0 s", busy.Error, StringComparison.Ordinal);
        var shown = await Called.LockCtlAsync(_server.Address, "show", "j/k", "--json");
        var listed = await Called.LockCtlAsync(_server.Address, "ls", "--prefix", "j/", "--json");

        var grant = JsonSerializer.Deserialize<JsonElement>(taken.Output);
        Assert.Equal(WireStatus.Granted, grant.GetProperty("status").GetString());
        Assert.Equal((ExitCodes.NotAcquired, "{\"status\":\"busy\",\"position\":1}\n"), (busy.Code, busy.Output));
        var token = grant.GetProperty("token").GetInt64();
        foreach (var output in new[] { shown.Output, listed.Output })
        {
            var item = JsonSerializer.Deserialize<JsonElement>(output);
            Assert.Equal(token, item.GetProperty("holder").GetProperty("token").GetInt64());
        }
    }

    [Fact]
    public async Task List_OfMoreThanAPage_ShowsThemAll()
    {
        for (var number = 0; number <= LockQuery.MaxLimit; number++)
        {
            await _server.TakeAsync($"page/{number}");
        }

        var listed = await Called.LockCtlAsync(_server.Address, "ls", "--prefix", "page/", "--json");

        Assert.Equal(LockQuery.MaxLimit + 1, listed.Output.Split('\n', StringSplitOptions.RemoveEmptyEntries).Length);
    }

    [Theory]
    [InlineData("f/1 f/2", "--state|held")]
    [InlineData("", "--state|Paused")]
    [InlineData("f/2", "--owner|WORKER")]
    [InlineData("f/1", "--holder|report")]
    [InlineData("", "--state|free|--owner|worker")]
    public async Task List_ByStateAndOwner_ShowsThoseLocks(string keys, string filters)
    {
        await _server.TakeAsync("f/1", HolderName.Parse("reports-1"));
        await _server.TakeAsync("f/2", HolderName.Parse("worker-1"));

        var listed = await Called.LockCtlAsync(
            _server.Address, ["ls", "--prefix", "f/", "--json", .. filters.Split('|')]);

        Assert.Equal((0, ""), (listed.Code, listed.Error));
        Assert.Equal(keys, string.Join(' ', listed.Output.Split('\n', StringSplitOptions.RemoveEmptyEntries)
            .Select(line => JsonSerializer.Deserialize<JsonElement>(line).GetProperty("key").GetString())));
    }

    [Fact]
    public async Task List_OfNamesThatLookAlike_TellsThemApart()
    {
        string[] names = ["a b", "a  b", "a b ", "a\u00a0b", @"a\u00A0b", @"a\b", "a\u3000b"];
        string[] shown = ["a b", @"a \u0020b", @"a b\u0020", @"a\u00A0b", @"a\u005Cu00A0b", @"a\b", @"a\u3000b"];
        foreach (var name in names)
        {
            await _server.TakeAsync($"alike/{name}", HolderName.Parse($"h/{name}"));
        }

        var listed = await Called.LockCtlAsync(_server.Address, "ls", "--prefix", "alike/");

        Assert.Equal(
            shown.Select(name => $"alike/{name} h/{name}").Order(StringComparer.Ordinal),
            listed.Output.TrimEnd('\n').Split('\n').Skip(1)
                .Select(line => Regex.Replace(line, " {2,}", "|").Split('|'))
                .Select(cells => $"{cells[0]} {cells[2]}").Order(StringComparer.Ordinal));
    }

    [Fact]
    public async Task Lock_OfOneScope_IsHeldTogether()
    {
        var scope = ReentrancyScope.New().Reveal();
        string[] line = ["acquire", "scoped", "--wait", "0s", "--ttl", "10m"];
        var first = Called.Begin(_server.Address, line, variables: ("LOCK_SCOPE", scope));
        var taken = (await first.EndAsync()).Output;

        var again = await Called.LockCtlAsync(_server.Address, "acquire", "scoped", "--wait", "0s", "--scope", scope);
        var other = await Called.LockCtlAsync(_server.Address, "acquire", "scoped", "--wait", "0s");

        Assert.Equal((0, taken), (again.Code, again.Output));
        Assert.Equal(ExitCodes.NotAcquired, other.Code);
    }
}

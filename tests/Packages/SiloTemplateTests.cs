using System.Net.Http.Json;
using System.Text.Json;
using System.Text.RegularExpressions;
using LockActors.TestKit;

namespace LockActors.Packages;

/// <summary>What <c>dotnet new lockactors-silo</c> makes compiles and runs as it stands.</summary>
[Collection(PackedCollection.Name)]
public sealed partial class SiloTemplateTests(TemplateSilo silo) : IClassFixture<TemplateSilo>
{
    [RedisFact]
    public void Silo_WhenItStarts_LogsNoWarning() => Assert.DoesNotContain(silo.StartLog, Warning().IsMatch);

    [RedisFact]
    public async Task Order_WhenAnotherCameBefore_HasAHigherFencingToken() =>
        Assert.True(await PlaceAsync("1") < await PlaceAsync("2"));

    [RedisFact]
    public async Task Order_KeepsItsFencingCounterUnderThePrefixOfTheApplication()
    {
        await PlaceAsync("3");

        Assert.Contains("1", await silo.Redis.AskAsync($"EXISTS {{{TemplateSilo.Name}:lock:stock/widget}}:fence"));
    }

    [RedisTheory]
    [InlineData("/", "<title>LockActors")]
    [InlineData("/locks/v1/cluster", "\"redis\"")]
    [InlineData("/locks/orleans", "<title>Orleans Dashboard")]
    public async Task Dashboard_WhenOpenedOnThisMachine_IsServed(string path, string expected) =>
        Assert.Contains(expected, await silo.Http.GetStringAsync(path), StringComparison.Ordinal);

    private async Task<long> PlaceAsync(string order)
    {
        using var response = await silo.Http.PostAsync($"/orders/{order}", content: null);
        var placed = await response.EnsureSuccessStatusCode().Content.ReadFromJsonAsync<JsonElement>();
        return placed.GetProperty("fencingToken").GetInt64();
    }

    /// <summary>Orleans and Kestrel also warn of a machine that is busy.</summary>
    [GeneratedRegex(@"^(warn|fail|crit): (?!Orleans\.|Microsoft\.AspNetCore\.Server\.Kestrel\[22\])")]
    private static partial Regex Warning();
}

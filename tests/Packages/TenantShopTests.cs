using LockActors.TestKit;
using Xunit.Abstractions;

namespace LockActors.Packages;

/// <summary>An Orleans application with a tenant filter, mixed silos and the rebalancer keeps its locks while every
/// silo is replaced under load.</summary>
[Collection(PackedCollection.Name)]
public sealed class TenantShopTests(TenantShopRun run, ITestOutputHelper output) : IClassFixture<TenantShopRun>
{
    private const string ThreadPoolStall = "warning Orleans 86528487";
    private const string SilentSilo = "warning LockActors 7001";

    private static readonly string[] ExpectedWarnings =
    [
        // The silos tolerate many missed probes, so that a busy machine does not get them declared dead.
        "warning LockActors 1014",

        // A renewal can reach a silo that is shutting down. The client logs that, and retries.
        "warning LockActors 3002",
    ];

    private static readonly string[] CallsWithoutATenant =
    [
        // These belong to no caller.
        "rejected ISiloSettingsGrain.GetAsync",
        "rejected ISiloStandbyGrain.LocateAsync",
        "rejected ILockRenewalGrain.RenewManyAsync",

        // If one of these fails at a silo that is shutting down, the client may also try it in an empty context.
        "rejected ILockGrain.RenewAsync",
        "rejected ILockGrain.ConfirmAsync",
        "rejected ILockGrain.ReleaseAsync",
        "rejected ILockWaitsGrain.NoteAsync",
    ];

    [SkippableFact]
    public void Replace_WhenUnderLoad_ReplacesEverySiloAndGrantsLocks()
    {
        var counts = Counts();

        Assert.Equal(TenantShopRun.Silos, counts.GetValueOrDefault("silos replaced"));
        Assert.Contains("grants", counts);
    }

    [SkippableFact]
    public void Replace_WhenGrainsContend_KeepsMutualExclusionAndTokenOrder()
    {
        var counts = Counts();

        Assert.DoesNotContain("overlaps", counts);
        Assert.DoesNotContain("tokens out of order", counts);
    }

    [SkippableFact]
    public void Replace_WhenPermitsAndSavedLocksAreHeld_LosesNone()
    {
        var counts = Counts();

        Assert.Contains("checkouts that moved", counts);
        Assert.Equal(30, counts.GetValueOrDefault("permits kept"));
        Assert.DoesNotContain("lost locks", counts);
    }

    [SkippableFact]
    public void Call_WhenAFilterDemandsATenant_HasTheTenantOfItsLock()
    {
        var counts = Counts();

        Assert.Contains("calls for a tenant's lock", counts);
        Assert.DoesNotContain("calls with another tenant", counts);
        Assert.Empty(NamesOf(counts, "rejected ").Except(CallsWithoutATenant));
    }

    [SkippableFact]
    public void Replace_WhenGraceful_LogsNoUnexpectedWarningOfLockActors()
    {
        var counts = Counts();

        // A silo whose threads stall for over a second is silent, and that must be reported.
        string[] expected = counts.ContainsKey(ThreadPoolStall) ? [.. ExpectedWarnings, SilentSilo] : ExpectedWarnings;
        Assert.Empty(NamesOf(counts, "warning LockActors ").Except(expected));
    }

    [SkippableTheory]
    [InlineData("Moq")]
    [InlineData("NSubstitute")]
    public void UnitTest_WhenAMockHandsOutFakeLocks_Passes(string library) =>
        Assert.Contains($"unit tests passed with {library}", Counts());

    private static IEnumerable<string> NamesOf(IReadOnlyDictionary<string, long> counts, string prefix) =>
        counts.Keys.Where(name => name.StartsWith(prefix, StringComparison.Ordinal));

    private IReadOnlyDictionary<string, long> Counts()
    {
        Skip.If(RedisServer.WhyMissing is not null, RedisServer.WhyMissing);
        output.WriteLine(run.Output);
        return run.Counts;
    }
}

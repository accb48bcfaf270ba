namespace LockActors.Architecture.Tests;

/// <summary>The links that alerts, messages and API documentation of earlier releases print still lead to their
/// topic.</summary>
public sealed class ReleasedLinksTests
{
    private const string Index = "docs/OPERATIONS.md";

    [Theory]
    [InlineData("LockStuck")]
    [InlineData("LocksLost")]
    [InlineData("LockServiceAbsent")]
    [InlineData("LockSiloMissing")]
    [InlineData("LockSiloNotReady")]
    [InlineData("LockStoreFails")]
    [InlineData("LockStoreSlow")]
    [InlineData("LockCertificateEnds")]
    [InlineData("LockWaitsLong")]
    public void Anchor_OfAReleasedAlert_LinksToItsSectionOfTheRunbook(string alert)
    {
        var section = Assert.Single(
            Repository.ReadText(Index).Split("\n### "),
            section => section.StartsWith($"{alert}\n", StringComparison.Ordinal));

        Assert.Contains($"](RUNBOOK.md#{alert.ToLowerInvariant()})", section, StringComparison.Ordinal);
    }

    /// <summary>Releases name the first page as the place for what is now on the second.</summary>
    [Theory]
    [InlineData(Index, "SETTINGS.md")]
    [InlineData(Index, "TELEMETRY.md")]
    [InlineData(Index, "RUNBOOK.md")]
    [InlineData(Index, "REDIS.md")]
    [InlineData(Index, "POSTGRESQL.md")]
    [InlineData("docs/CONTRIBUTING.md", "ARCHITECTURE.md")]
    public void Page_ThatAReleaseNames_LinksToTheTopic(string page, string topic) =>
        Assert.Contains($"]({topic})", Repository.ReadText(page), StringComparison.Ordinal);

    [Theory]
    [InlineData("docs/SAFETY.md")]
    [InlineData("docs/TELEMETRY.md")]
    public void Page_ThatAReleaseNames_Exists(string page) => Assert.Contains(page, Repository.Files);
}

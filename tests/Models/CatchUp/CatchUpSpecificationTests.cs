using Xunit.Abstractions;
using static LockActors.Models.CatchUp.Features;

namespace LockActors.Models.CatchUp;

public sealed class CatchUpSpecificationTests(ITestOutputHelper output)
{
    /// <summary>For each rule, a small search that needs it, and the promise that breaks first.</summary>
    private static readonly Dictionary<CatchUpRule, (Features Features, string Promise)> Needs = new()
    {
        [CatchUpRule.YoungMasterGrantsNothing] = (HigherRival, Promises.Exclusion),
        [CatchUpRule.OnlyKeptLeaseRenews] = (Revoke, Promises.NoRevival),
        [CatchUpRule.WaitForGrants] = (None, Promises.Exclusion),
        [CatchUpRule.WaitForRemovals] = (Release, Promises.NoRevival),
        [CatchUpRule.WriteBehindComparesCounter] = (Release, Promises.NoRevival),
        [CatchUpRule.WriteBehindChecksTombstone] = (Release, Promises.NoRevival),
        [CatchUpRule.WriteBehindOnlyWhileYoung] = (Release, Promises.NoRevival),
        [CatchUpRule.MajorityOfSources] = (None, Promises.Exclusion),
        [CatchUpRule.SourcesAreVoters] = (SecondRestart, Promises.Exclusion),
        [CatchUpRule.CountersAreCopied] = (Clock | LowerRival, Promises.RisingTokens),
        [CatchUpRule.CountersFirst] = (Release, Promises.NoRevival),
        [CatchUpRule.CopyNeedsMajority] = (Release, Promises.NoRevival),
        [CatchUpRule.MinorityLeaseMustBeKept] = (Release, Promises.NoRevival),
        [CatchUpRule.MinorityLeaseHasOneName] = (Rename | Persistence, Promises.Exclusion),
        [CatchUpRule.LongestTime] = (Clock, Promises.Exclusion),
        [CatchUpRule.HighestJournal] = (Journal, Promises.CurrentJournal),
        [CatchUpRule.CopyChecksTombstone] = (Release, Promises.NoRevival),
        [CatchUpRule.PinnedValueStays] = (Clock | Persistence, Promises.Exclusion),
        [CatchUpRule.Placeholder] = (None, Promises.Exclusion),
        [CatchUpRule.PlaceholderDespiteTombstone] = (Clock | Rename, Promises.Exclusion),
        [CatchUpRule.PlaceholderOutlastsTarget] = (Clock | Persistence, Promises.Exclusion),
        [CatchUpRule.PlaceholderInheritsPin] = (Rename | Persistence | SecondCopier, Promises.Exclusion),
        [CatchUpRule.CompareAndSet] = (Release, Promises.NoRevival),
        [CatchUpRule.SameRun] = (SecondRestart, Promises.Exclusion),
        [CatchUpRule.NoWriteAfterAdmission] = (SecondCopier, Promises.Exclusion),
        [CatchUpRule.NoWriteAfterMaxTtl] = (Clock | MaxTtl, Promises.Exclusion),
    };

    public static TheoryData<CatchUpRule> Rules => [.. Enum.GetValues<CatchUpRule>()];

    [Theory]
    [InlineData(Clock | MaxTtl | Persistence)]
    [InlineData(Clock | LowerRival)]
    [InlineData(Clock | Release | Persistence)]
    [InlineData(Clock | HandOff)]
    [InlineData(Clock | Rename)]
    [InlineData(Release | Persistence | SecondRestart)]
    [InlineData(Release | Persistence | SecondCopier)]
    [InlineData(Revoke | LowerRival | Persistence)]
    [InlineData(Revoke | HigherRival | Persistence)]
    [InlineData(HandOff | Persistence | SecondRestart)]
    [InlineData(Rename | Journal | Persistence)]
    [InlineData(Rename | Persistence | SecondCopier)]
    public void CatchUp_WithAFewFeatures_KeepsItsPromises(Features features) => Exhaust(features);

    [Theory]
    [InlineData(Clock | MaxTtl | Persistence | SecondRestart)]
    [InlineData(Clock | MaxTtl | Revoke | Persistence)]
    [InlineData(Clock | Persistence | SecondCopier)]
    [InlineData(Clock | LowerRival | Persistence)]
    [InlineData(Clock | Rename | Journal | Persistence)]
    [InlineData(Revoke | HigherRival | SecondCopier)]
    [InlineData(Revoke | Persistence | SecondRestart)]
    [InlineData(Release | Persistence | SecondRestart | SecondCopier)]
    [InlineData(Rename | Journal | Persistence | SecondRestart)]
    [Trait("Length", "Long")]
    public void CatchUp_WithMoreFeatures_KeepsItsPromises(Features features) => Exhaust(features);

    [Theory]
    [MemberData(nameof(Rules))]
    public void CatchUp_WithoutARule_BreaksAPromise(CatchUpRule rule)
    {
        var (features, promise) = Needs[rule];

        var search = Explore(new Configuration(features, Without: rule));

        Assert.StartsWith(promise, search.Finding, StringComparison.Ordinal);
    }

    private void Exhaust(Features features)
    {
        var search = Explore(new Configuration(features));

        Assert.True(search.Finding is null, search.Finding);
        string[] reached = [CopyDecision.Copies, CopyDecision.Deletes, CopyDecision.Blocks, "admits 0"];
        Assert.All(reached, action => Assert.Contains($"copier 0 {action}", search.Steps));
    }

    private Search Explore(Configuration configuration)
    {
        var search = Search.Of<QuorumState>(new CatchUpSpecification(configuration).Steps);
        output.WriteLine($"{search.States:N0} states; {search.Finding}");
        return search;
    }
}

using Xunit.Abstractions;
using static LockActors.Models.CatchUp.Features;

namespace LockActors.Models.CatchUp;

public sealed class CatchUpSpecificationTests(ITestOutputHelper output)
{
    private const Features RepairOnly = Repair | NoRestart;
    private const Features SplitVote = HigherRival | Withdrawal;

    /// <summary>For each rule, a small search that needs it, and the promise that breaks first.</summary>
    private static readonly Dictionary<CatchUpRule, (Features Features, string Promise)> Needs = new()
    {
        [CatchUpRule.YoungMasterGrantsNothing] = (HigherRival, Promises.Exclusion),
        [CatchUpRule.OnlyKeptLeaseRenews] = (Revoke, Promises.NoRevival),
        [CatchUpRule.WaitForGrants] = (None, Promises.RisingTokens),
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
        [CatchUpRule.SameRun] = (SecondRestart, Promises.RisingTokens),
        [CatchUpRule.NoWriteAfterAdmission] = (SecondCopier, Promises.Exclusion),
        [CatchUpRule.NoWriteAfterMaxTtl] = (Clock | MaxTtl, Promises.Exclusion),
        [CatchUpRule.YoungMasterAdmitsNoHolder] = (Join | Release | HigherRival | Persistence, Promises.Exclusion),
        [CatchUpRule.SpareIsYoung] = (Replacement, Promises.Exclusion),
        [CatchUpRule.SpareAgesFromReplacement] = (Replacement | Clock | MaxTtl, Promises.Exclusion),
        [CatchUpRule.CopySparesForeignValue] = (ForeignValue, Promises.Ownership),
        [CatchUpRule.WriteBehindSparesForeignValue] = (ForeignValue, Promises.Ownership),
        [CatchUpRule.MissingPlaceholderFailsCopy] = (ForeignValue, Promises.Exclusion),
        [CatchUpRule.RepairNeedsMajority] = (RepairOnly | HandOff | Withdrawal, Promises.NoRevival),
        [CatchUpRule.RepairReadsVoters] = (Repair | HandOff | Withdrawal | Persistence, Promises.RisingTokens),
        [CatchUpRule.RepairTakesHighestCounter] = (Repair | HandOff | Withdrawal | Persistence, Promises.RisingTokens),
        [CatchUpRule.RepairComparesAndSets] = (RepairOnly | HandOff | Withdrawal, Promises.NoRevival),
        [CatchUpRule.RepairKeepsToOneRun] = (Repair | Release, Promises.NoRevival),
        [CatchUpRule.WaitForRepairs] = (Repair | Release, Promises.NoRevival),
        [CatchUpRule.RepairSparesOtherValues] = (RepairOnly | HandOff, Promises.NoRevival),
        [CatchUpRule.RepairKeepsNewerName] = (RepairOnly | Rename, Promises.Exclusion),
        [CatchUpRule.RepairShortensNothing] = (RepairOnly | Clock, Promises.Exclusion),
        [CatchUpRule.RepairLowersOnlyFreeKey] = (RepairOnly | Journal | MoreTokens, Promises.RisingTokens),
        [CatchUpRule.RepairChecksFence] = (RepairOnly | Release, Promises.NoRevival),
        [CatchUpRule.RepairChecksTombstone] = (RepairOnly | Release, Promises.NoRevival),
        [CatchUpRule.RevokeLeavesTombstone] = (RepairOnly | Revoke | SplitVote, Promises.NoRevival),
        [CatchUpRule.ReleaseLeavesTombstone] = (RepairOnly | Release, Promises.NoRevival),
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
    [InlineData(Journal | MoreTokens | Persistence)]
    [InlineData(Join | Release | HigherRival | Persistence)]
    [InlineData(Replacement | Clock | MaxTtl)]
    [InlineData(ForeignValue | Release | Persistence)]
    [InlineData(ForeignValue | Clock | Persistence)]
    [InlineData(Repair | Release | Persistence)]
    [InlineData(Repair | Revoke | Persistence)]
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
    [InlineData(Join | Clock | Persistence)]
    [InlineData(Join | Release | Persistence | SecondRestart)]
    [InlineData(Repair | Clock)]
    [InlineData(Repair | SplitVote | Release | Revival)]
    [InlineData(Repair | Rename | Persistence)]
    [Trait("Length", "Long")]
    public void CatchUp_WithMoreFeatures_KeepsItsPromises(Features features) => Exhaust(features);

    [Theory]
    [InlineData(RepairOnly | SplitVote | Clock)]
    [InlineData(RepairOnly | SplitVote | Revoke)]
    [InlineData(RepairOnly | SplitVote | Rename | Journal | MoreTokens)]
    [InlineData(RepairOnly | HandOff | Withdrawal | Clock)]
    [InlineData(Repair | SplitVote | Persistence)]
    [InlineData(Repair | HandOff | Withdrawal | Persistence)]
    public void Repair_AfterWithdrawnVotes_KeepsThePromises(Features features)
    {
        var search = Explore(new Configuration(features));

        Assert.True(search.Finding is null, search.Finding);
        Assert.Contains(RepairSteps.Lowers, search.Steps);
    }

    /// <summary>A known limit. A release that finds its lease leaves no tombstone, which would cost every release a
    /// write. Its only trace is the fence record, which a rival's vote replaces.</summary>
    [Fact]
    public void Repair_BesideAnUnfinishedReleaseAndAWithdrawnVote_CanReviveTheLease()
    {
        var search = Explore(new Configuration(RepairOnly | SplitVote | Release));

        Assert.StartsWith(Promises.NoRevival, search.Finding, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(RepairOnly | SplitVote | Release | Clock | Revival)]
    public void Repair_ThatRevivesALease_KeepsTheOtherPromises(Features features) =>
        Assert.Null(Explore(new Configuration(features)).Finding);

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

namespace LockActors.Engine.Tests;

/// <summary>The engine's tables give the results that the manual shows, for every combination of their inputs.
/// </summary>
public sealed class TableTests
{
    private static readonly bool[] Booleans = [false, true];

    private static IEnumerable<Situation> Situations =>
        from mode in Enum.GetValues<StoreMode>()
        from state in Enum.GetValues<LeaseState>()
        from kind in Enum.GetValues<LeaseKind>()
        from mayBeLost in Booleans
        select new Situation(mode, state, kind, mayBeLost);

    [Fact]
    public void States_AfterEveryEvent_AreThoseOfTheManual()
    {
        var manual = new ManualTable("event");

        Assert.Empty(
            from change in Enum.GetValues<LeaseEvent>()
            from state in Enum.GetValues<LeaseState>()
            let next = new LeaseKnowledge(state).After(change).State
            where $"{next}" != (manual.Find(change, $"{state}") ?? $"{state}")
            select (change, state, next));
        Assert.Empty(manual.UnusedRows);
    }

    [Fact]
    public void Memory_InEverySituation_AnswersWhatTheManualAllows()
    {
        var manual = new ManualTable("assertion");

        Assert.Empty(
            from assertion in Enum.GetValues<Assertion>()
            from situation in Situations
            where MemoryTable.Allows(assertion, situation) != (manual.Find(assertion, FactsOf(situation)) is not null)
            select (assertion, situation));
        Assert.Empty(manual.UnusedRows);
    }

    [Fact]
    public void Reactions_ToEveryEvidence_AreThoseOfTheManual()
    {
        var manual = new ManualTable("evidence");

        Assert.Empty(
            from kind in Enum.GetValues<EvidenceKind>()
            from showsEnd in Booleans
            from situation in Situations
            let reaction = ReplyTable.ReactionTo(new(kind, ShowsEnd: showsEnd), situation)
            where $"{reaction}" != (manual.Find(kind, FactsOf(situation, showsEnd)) ?? nameof(Reaction.Keep))
            select (kind, showsEnd, situation, reaction));
        Assert.Empty(manual.UnusedRows);
    }

    [Theory]
    [InlineData("event")]
    [InlineData("assertion")]
    [InlineData("evidence")]
    public void Conditions_OfTheManual_UseOnlyNamesOfTheEngine(string table)
    {
        var used = new ManualTable(table).ConditionNames.ToHashSet();

        Assert.NotEmpty(used);
        Assert.Subset(Situations.SelectMany(static each => FactsOf(each, showsEnd: true)).ToHashSet(), used);
    }

    [Fact]
    public void Doubts_AboutALease_LastUntilItsNextExtension()
    {
        var doubted = new LeaseKnowledge(LeaseState.Granted).After(LeaseEvent.DataLost).After(LeaseEvent.MayHaveEnded);

        Assert.Equal((true, true), (doubted.MayBeLost, doubted.IsClosed));
        Assert.Equal(new(LeaseState.Granted), doubted.After(LeaseEvent.Extended));
        Assert.All(
            Enum.GetValues<LeaseEvent>().Except([LeaseEvent.Extended]),
            change => Assert.True(doubted.After(change).MayBeLost));
    }

    [Fact]
    public void ClosedLease_ThatAnotherActivationHasWritten_IsOpenAgain() => Assert.Empty(
        from change in new[] { LeaseEvent.ClaimedElsewhere, LeaseEvent.ChangedElsewhere }
        from state in Enum.GetValues<LeaseState>()
        where new LeaseKnowledge(state).After(LeaseEvent.MayHaveEnded).After(change).IsClosed
        select (change, state));

    [Fact]
    public void Lease_ThatAnotherActivationHasRestored_MayHaveUnknownHolders()
    {
        var loaded = new LeaseKnowledge(LeaseState.Claimed).After(LeaseEvent.AllHoldersLoaded);

        Assert.False(loaded.After(LeaseEvent.RestoredElsewhere).HasLoadedHolders);
    }

    private static string[] FactsOf(Situation situation, bool showsEnd = false) =>
    [
        $"{situation.Mode}", $"{situation.State}", $"{situation.Kind}",
        situation.MayBeLost ? nameof(Situation.MayBeLost) : "",
        showsEnd ? nameof(Evidence.ShowsEnd) : "",
    ];
}

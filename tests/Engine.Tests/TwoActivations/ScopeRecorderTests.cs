using LockActors.TestKit;

namespace LockActors.Engine.Tests;

/// <summary>What one activation writes about the holds of a scope, and what it concludes from a load.</summary>
/// <remarks>Holds are written as the first letter of their state and the number of their request: "H1 U2".</remarks>
public sealed class ScopeRecorderTests
{
    private const int Stride = 256;
    private const int TokensOfExtension = 7;

    private static readonly LeaseId Lease = Some.Lease(1);

    private readonly Holder _holder = new();
    private ScopeRecorder _scope = Granted(hasJournal: true);

    public ScopeRecorderTests() => _holder.SetHolds(Some.Request(1));

    [Fact]
    public void Holds_ThatAreUnconfirmed_ExpireEachAtTheEndOfItsLatestWindow()
    {
        Reenter(2, confirmBy: 1);
        Reenter(3, confirmBy: 5);

        _scope.AwaitConfirmation(Some.Request(2), At(9));

        Assert.Equal((null, Some.Request(3)), (_scope.FindExpired(At(4)), _scope.FindExpired(At(5))));
        Assert.Equal((At(5), "H1 U2 U3"), (_scope.NextDue, JournalOf(Write())));
    }

    [Theory]
    [InlineData(new[] { 1 }, "H1 U2 U3", false)]
    [InlineData(new[] { 2, 1 }, "H1 H2 U3", true)]
    [InlineData(new[] { 2, 3 }, "H1 H2 H3", true)]
    [InlineData(new[] { 0 }, "H1 H2 H3", true)] // All holds.
    public void Confirm_OfUnconfirmedHolds_NeedsAWrite(int[] holds, string journal, bool needsWrite)
    {
        Reenter(2, confirmBy: 5);
        Reenter(3, confirmBy: 5);
        Write();

        Array.ForEach(holds, hold => _scope.Confirm(hold == 0 ? null : Some.Request(hold)));

        Assert.Equal((needsWrite, journal), (_scope.HasUnwritten, JournalOf(Write())));
    }

    [Theory]
    [InlineData(true, EndReason.Released, "H1 E2")]
    [InlineData(true, EndReason.Expired, "H1")]
    [InlineData(false, EndReason.Released, null)]
    public void Hold_ThatEnds_StaysInTheJournalUnlessItWasWithdrawn(bool hasJournal, EndReason reason, string? journal)
    {
        _scope = Granted(hasJournal);
        Reenter(2, confirmBy: 5);
        Write();

        End(2, reason);
        _scope.OnEnded(Some.Request(2), reason);

        Assert.Equal((hasJournal, false), (_scope.HasUnwritten, _scope.HasUnconfirmed));
        Assert.Equal((journal == "H1 E2", journal), (_scope.HasEnded(Some.Request(2)), JournalOf(Write())));
    }

    [Fact]
    public void Write_WithAJournal_MayDropTheCurrentTheEndedAndTheFirstHold()
    {
        Reenter(2);
        Reenter(3);
        End(1, EndReason.Expired);
        End(3, EndReason.Released);

        Assert.Equal([Some.Request(2), Some.Request(3), Some.Request(1)], Write().KnownHolds!);
        Assert.Null(Granted(hasJournal: false).KnownHolds(_holder));
    }

    [Theory]
    [InlineData(true, true, 2, 2)]
    [InlineData(true, false, 2, TokensOfExtension)]
    [InlineData(false, true, Stride, 2)]
    [InlineData(false, false, Stride, TokensOfExtension)]
    public void Reentries_StartEpochsAsFarAsOtherActivationsNeedThem(
        bool isGranter, bool hasJournal, int first, int second)
    {
        _scope = isGranter ? Granted(hasJournal) : new(Lease);
        Assert.True(isGranter || Load(Stored(epoch: 1, hasJournal ? "H1" : null)));
        Assert.Equal(TokensOfExtension, Write(isReentered: !isGranter).MoreTokens);

        Reenter(2);
        var announcement = Write();
        Assert.Equal(TokensOfExtension, Write().MoreTokens);
        Reenter(3);

        Assert.Equal((first, true, second), (announcement.MoreTokens, announcement.IsReentered, Write().MoreTokens));
    }

    [Theory]
    [InlineData(1, "H1", "H1 U2", true, true, true)] // The store has lost a write.
    [InlineData(2, "H1", "H1 U2", true, true, true)]
    [InlineData(2, null, "H1 U2", true, true, true)]
    [InlineData(2, "H1 U2", "H1 U2", true, true, false)]
    [InlineData(3, "H1 H4", "H1 H4", false, true, false)] // Another activation has changed the holds.
    [InlineData(3, "H1 H2", "H1 H2", false, true, false)]
    [InlineData(1 + Stride, null, "H1 H2", true, false, false)] // An earlier release has only claimed the lease.
    [InlineData(2 + Stride, null, "H1 and more", false, false, false)]
    public void Load_AfterAnUnwrittenReentry_AddsTheRememberedHoldsUnlessTheyAreOutdated(
        int epoch, string? journal, string holds, bool isGranter, bool hasJournal, bool needsWrite)
    {
        Reenter(2, confirmBy: 5);
        Write();
        Reenter(3);

        Assert.True(Load(Stored(epoch, journal), rememberedEpoch: 2));

        Assert.Equal((holds, holds.Contains('U')), (Holds(), _scope.HasUnconfirmed));
        Assert.Equal((isGranter, hasJournal, needsWrite), (_scope.IsGranter, _scope.HasJournal, _scope.HasUnwritten));
    }

    [Fact]
    public void Load_OfAnUnchangedLeaseWithoutAJournal_StartsNone()
    {
        _scope = Granted(hasJournal: false);

        Load(Stored(epoch: 1, journal: null), rememberedEpoch: 1);

        Assert.Equal(("H1", false), (Holds(), _scope.HasJournal));
    }

    [Fact]
    public void Load_ThatFindsAnUnwrittenHold_CountsItAsWritten()
    {
        Reenter(2);
        Load(Stored(epoch: 2, "H1 H2"), rememberedEpoch: 1);

        Load(Stored(epoch: 1, "H1"), rememberedEpoch: 2);

        Assert.Equal("H1 H2", Holds());
        Assert.Equal([Some.Request(1), Some.Request(2)], Write().KnownHolds!);
    }

    [Fact]
    public void Load_OfHoldsInEveryState_KeepsWhatIsNewerHere()
    {
        _holder.MarkDone(Some.Request(1));
        Reenter(2, confirmBy: 5);
        Reenter(5);
        End(5, EndReason.Released);

        Load(Stored(epoch: 9, "H1 U2 U3 D4 H5 H6 E7"), outcomes: Released(6));

        Assert.Equal((At(5), true), (_scope.NextDue, _scope.HasUnwritten));
        Assert.Equal("D1 U2 U3 D4 E6 E7 E5", JournalOf(Write()));
    }

    [Theory]
    [InlineData("E1")]
    [InlineData(null)]
    public void Load_WithoutAnyHoldLeft_SaysSo(string? journal) =>
        Assert.False(_scope.Load(Stored(epoch: 1, journal), _holder, ([], new(1), false), outcomes: null, At(0)));

    [Theory]
    [InlineData("E1 H2", true)]
    [InlineData("E1 H2 H3", false)]
    public void Holds_OfAJournal_HaveAllEndedIfEachHasThereOrHere(string journal, bool haveEnded) =>
        Assert.Equal(haveEnded, _scope.HaveAllEnded(Stored(epoch: 1, journal), Released(2)));

    [Theory]
    [InlineData(true, 0, 0, 1, false)]
    [InlineData(true, 2, 0, 1 + Stride, true)]
    [InlineData(true, 2, 0, 2 + Stride, false)]
    [InlineData(true, 2, 1, 3, false)]
    [InlineData(true, 2, 2, 3, false)]
    [InlineData(false, 2, 0, 1, true)]
    [InlineData(false, 2, 0, 2, true)]
    [InlineData(false, 2, 0, 3, false)]
    public void Holds_WithoutAJournal_HaveAllEndedUnlessAnotherActivationMayHaveOne(
        bool isGranter, int releasedIn, int withdrawals, int storedEpoch, bool haveEnded)
    {
        _scope = isGranter ? Granted(hasJournal: false) : new(Lease);
        for (var hold = 2; hold < 2 + withdrawals; hold++)
        {
            _scope.OnEnded(Some.Request(hold), EndReason.Expired);
        }

        _scope.OnEnded(Some.Request(1), EndReason.Released);
        _scope.ReleasedIn = new(releasedIn);

        Assert.Equal(haveEnded, _scope.HaveAllEnded(Stored(storedEpoch, journal: null), outcomes: null));
    }

    [Fact]
    public void Holds_ThatHaveEnded_StayInTheJournalUpTo32AndInMemoryUpTo4096More()
    {
        for (var hold = 2; hold < 2 + 32 + 4097; hold++)
        {
            _scope.OnEnded(Some.Request(hold), EndReason.Released);
        }

        Write();

        Assert.Equal(1 + 32, Write().KnownHolds!.Length);
        Assert.False(_scope.HaveAllEnded(Stored(epoch: 1, "H2"), outcomes: null));
        Assert.True(_scope.HaveAllEnded(Stored(epoch: 1, "H3"), outcomes: null));
    }

    [Fact]
    public void Journals_OfSeveralMasters_CountTogetherOnlyForAScope()
    {
        var (older, latest) = (Stored(epoch: 1, "H1 E2").Journal!, Stored(epoch: 2, "H2 H3").Journal!);
        var merged = latest with { Text = ScopeJournal.Merge([older.Text, latest.Text]) };

        Load(Stored(epoch: 2, journal: null) with { Journal = merged });

        Assert.Equal(("H1 H3", "second"), (Holds(), ScopeJournal.Merge(["first", "second"])));
    }

    [Theory]
    [InlineData("", 0)]
    [InlineData("H1", 1)]
    public void Journal_WithoutHoldsOrWithUnknownOnes_DoesNotCount(string holds, int unknownFor)
    {
        var lease = Stored(epoch: 1, holds);
        var (text, commit) = lease.Journal!;

        Assert.Null(ScopeJournal.Read(lease with { Journal = new(text, commit with { UnknownFor = At(unknownFor) }) }));
    }

    private static TimeSpan At(int seconds) => TimeSpan.FromSeconds(seconds);

    private static ScopeRecorder Granted(bool hasJournal) =>
        ScopeRecorder.OfGrant(new() { Lease = Lease, Request = Some.Request(1) }, hasJournal);

    private static EndedRequests Released(int hold)
    {
        var outcomes = new EndedRequests();
        outcomes.Add(new EndedRequest(Some.Request(hold), default, EndReason.Released), At(0));
        return outcomes;
    }

    /// <summary>A lease that has been re-entered. Its first token is 1, so its last one is its epoch.</summary>
    private static RestoredLease Stored(int epoch, string? journal)
    {
        var holds = (journal ?? "").Split(' ', StringSplitOptions.RemoveEmptyEntries)
            .Select(static hold => (Some.Request(hold[1] - '0'), (HoldState)"UHDE".IndexOf(hold[0])));
        var written = ScopeJournal.Write(holds, new() { Lease = Lease, Fence = new(epoch) }, At(0));
        return new()
        {
            Lease = Lease,
            Request = Some.Request(1),
            Token = new(1),
            TokenBlock = epoch,
            IsReentered = true,
            Left = At(30),
            Journal = journal is null ? null : new(written.Latest, written.Commit),
        };
    }

    private static int NumberOf(RequestId hold) => Enumerable.Range(1, 9).First(number => Some.Request(number) == hold);

    private static string? JournalOf(StoreEffect write) => write.Journal is null ? null : string.Join(
        ' ',
        write.Journal.Latest.Split('\n').Where(static line => line is ['S', ..])
            .Select(static line => $"{line[2]}{NumberOf(new(Guid.Parse(line[4..])))}"));

    private string Holds() =>
        string.Join(' ', _holder.Requests.Select(hold => $"{(_scope.IsUnconfirmed(hold) ? 'U' : 'H')}{NumberOf(hold)}"))
        + (_holder.MayHaveMoreRequests ? " and more" : "");

    private void Reenter(int hold, int? confirmBy = null)
    {
        _holder.AddHold(Some.Request(hold));
        _scope.OnReentered(Some.Request(hold));
        if (confirmBy is { } seconds)
        {
            _scope.AwaitConfirmation(Some.Request(hold), At(seconds));
        }
    }

    private void End(int hold, EndReason reason) => _scope.OnEnded(_holder.Drop(Some.Request(hold)), reason);

    private StoreEffect Write(bool isReentered = false)
    {
        StoreEffect extension = new() { Lease = Lease, MoreTokens = TokensOfExtension, IsReentered = isReentered };
        var write = _scope.Continue(extension, new Epoch(1), _holder, At(0));
        _scope.OnWritten(write);
        return write;
    }

    private bool Load(RestoredLease found, int? rememberedEpoch = null, EndedRequests? outcomes = null) => _scope.Load(
        found, _holder, rememberedEpoch is { } epoch ? (_holder.Requests, new(epoch), false) : null, outcomes, At(60));
}

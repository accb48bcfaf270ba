namespace LockActors.Engine.Tests;

/// <summary>The stored text of a holder journal, which every later release must read.</summary>
public class JournalFormatTests
{
    private const string Ended = "0123456789abcdef1111111111111101";
    private const string Ending = $"E {Ended}\n";
    private const string Commit = "C1 5000 30000 3 0 0 0123456789abcdef0180000000000000 7\n";
    private const string Holder = "H 0123456789abcdef2222222222222202 33333333333333333333333333333333 "
        + "44444444444444444444444444444444 4711 -20 35000 30000 1 worker 7\n";

    private const string Earlier = $"H {Ended} 55555555555555555555555555555555  4710 0 30000 30000 0 \n"
        + "C1 0 30000 3 0 0 0123456789abcdef0180000000000000 6\n";

    [Fact]
    public void Text_OfTheFirstFormat_IsReadAndWrittenUnchanged()
    {
        const string Text = Earlier + Ending + Holder + Commit;

        var holder = Assert.Single(JournalFormat.ReadHolders(Text)!);
        var commit = JournalFormat.ReadLastCommit(Text)!.Value;

        Assert.Equal(("worker 7", 4711, 2), (holder.Name.Value, holder.Token.Value, holder.Lease.Permits));
        Assert.Equal((35, 30, true), (holder.Until.TotalSeconds, holder.Ttl.TotalSeconds, holder.IsDone));
        Assert.Equal((5, 30, 3, 7), (commit.At.TotalSeconds, commit.Ttl.TotalSeconds, commit.Limit, commit.Version));
        Assert.Equal(
            Ending + Holder + Commit, JournalFormat.Write([holder], [LeaseId.FromBits(Guid.Parse(Ended))], commit));
    }

    [Fact]
    public void Text_WithMixedLimits_IsReadAndWrittenUnchanged()
    {
        const string Text = $"H {Ended} 55555555555555555555555555555555  4710 0 30000 30000 0 \nM {Ended}\n" + Commit;

        var holder = Assert.Single(JournalFormat.ReadHolders(Text)!);

        Assert.True(holder.MixesLimits);
        Assert.Equal(Text, JournalFormat.Write([holder], [], JournalFormat.ReadLastCommit(Text)!.Value));
    }

    [Fact]
    public void Journal_WithoutHolders_MayLackUpgradeableReadersToo()
    {
        var ofAHotLock = JournalFormat.ReadLastCommit(Commit)!.Value with { LacksOnlyReaders = true };

        Assert.False(StoredJournal.WithoutHolders(ofAHotLock, TimeSpan.FromSeconds(5)).Commit.LacksOnlyReaders);
    }

    [Theory]
    [InlineData("")]
    [InlineData(Earlier + Holder)]
    [InlineData(Holder + "C2 5000 30000 3 0 0 0123456789abcdef0180000000000000 7\n")]
    [InlineData("C1 9223372036854775807 30000 3 0 0 0123456789abcdef0180000000000000 7\n")]
    public void Text_ThatIsCutOffOrOfAnotherFormat_HasNoCommit(string text) =>
        Assert.Null(JournalFormat.ReadLastCommit(text));
}

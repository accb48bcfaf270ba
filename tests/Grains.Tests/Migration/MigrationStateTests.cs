using System.Buffers;
using System.Text;
using LockActors.Engine;
using LockActors.TestKit;

namespace LockActors.Grains.Tests;

/// <summary>What is told of a key on its way between silos of two versions.</summary>
public class MigrationStateTests
{
    private static readonly LeftKey Full = new()
    {
        Fence = new FencingToken(7),
        Lease = new RestoredLease
        {
            Lease = Some.Lease(1),
            Token = new FencingToken(6),
            TokenBlock = 2,
            Holder = HolderName.Parse("worker 1|ü"),
            ReentrancyScope = Some.Scope("a"),
            Request = Some.Request(1),
            IsReentered = true,
            Left = TimeSpan.FromSeconds(1),
        },
        Holds = [Some.Request(1), Some.Request(2)],
        HeldFor = TimeSpan.FromSeconds(2),
        ConfirmWithin = TimeSpan.FromSeconds(3),
        NoGrantFor = TimeSpan.FromSeconds(4),
        Ended = [new EndedRequest(Some.Request(3), Some.Lease(3), EndReason.Revoked)],
        LastEnded = Some.Lease(3),
    };

    [Fact]
    public void Key_ComesBackAsItWas()
    {
        var back = Read(LeftKeyJson.ToBytes(Full));

        Assert.Equal(Full.Holds, back.Holds);
        Assert.Equal(Full.Ended, back.Ended);
        Assert.Equal(
            Full,
            back with { Holds = Full.Holds, Ended = Full.Ended, Waiting = Full.Waiting, Readers = Full.Readers });
    }

    [Fact]
    public void DoneHolds_ComeBackAsTheyWere()
    {
        var back = Read(LeftKeyJson.ToBytes(Full with { DoneHolds = [Some.Request(2)] }));

        Assert.Equal([Some.Request(2)], back.DoneHolds);
    }

    [Fact]
    public void HoldOfALeaseThatGoesOn_ComesBackWithThatLease()
    {
        var ended = new EndedRequest(Some.Request(3), default, EndReason.Released) { RemainingLease = Some.Lease(1) };

        Assert.Equal([ended], Read(LeftKeyJson.ToBytes(Full with { Ended = [ended] })).Ended);
    }

    [Fact]
    public void RecoveredLease_ComesBackAsRecovered() =>
        Assert.True(Read(LeftKeyJson.ToBytes(Full with { IsRecovered = true })).IsRecovered);

    [Fact]
    public void Lease_ThatMayLackHolders_ComesBackAsSuch() =>
        Assert.True(Read(LeftKeyJson.ToBytes(Full with { MayLackHolders = true })).MayLackHolders);

    [Fact]
    public void FactsAboutASharedLease_ComeBackAsTheyWere()
    {
        var back = Read(LeftKeyJson.ToBytes(Full with { LacksOnlyReaders = true, Limit = 5, Permits = 3 }));

        Assert.Equal((true, 5, 3), (back.LacksOnlyReaders, back.Limit, back.Permits));
    }

    [Fact]
    public void Readers_ComeBackAsTheyWere()
    {
        var reader = new LeftReader
        {
            Lease = Some.Lease(4),
            Token = new FencingToken(6),
            Request = Some.Request(4),
            Holder = HolderName.Parse("reader"),
            HeldFor = TimeSpan.FromSeconds(1),
            Left = TimeSpan.FromSeconds(2),
            ConfirmWithin = TimeSpan.Zero,
            IsDone = true,
            MixesLimits = true,
        };

        var back = Read(LeftKeyJson.ToBytes(new() { Readers = [reader], OtherReadersFor = TimeSpan.FromSeconds(3) }));

        Assert.Equal(reader, Assert.Single(back.Readers));
        Assert.Equal(TimeSpan.FromSeconds(3), back.OtherReadersFor);
    }

    [Fact]
    public void Key_WithNothingLeft_ComesBackAsItWas()
    {
        var over = Full.Lease! with { Left = TimeSpan.Zero };

        var back = Read(LeftKeyJson.ToBytes(new() { Lease = over, ConfirmWithin = TimeSpan.Zero }));

        Assert.Equal((over, TimeSpan.Zero), (back.Lease, back.ConfirmWithin));
        Assert.Empty(back.Holds);
        Assert.Empty(back.Ended);
    }

    /// <summary>A name that is changed here is one that a silo of the version before does not read.</summary>
    [Fact]
    public void Names_InWhatTravels_StayAsTheyAre() => Assert.Equal(
        """
        {"Fence":{"Value":7},"Lease":{"Lease":"00000001-0001-0000-0000-000000000102","Token":{"Value":6},"TokenBlock":2,
        "Holder":"worker 1|\u00FC","ReentrancyScope":"00000061-0061-0000-0000-000000006103",
        "Request":{"Value":"00000001-0001-0000-0000-000000000101"},"IsReentered":true,"Left":"00:00:01"},
        "Holds":[{"Value":"00000001-0001-0000-0000-000000000101"},{"Value":"00000002-0002-0000-0000-000000000201"}],
        "Readers":[],"HeldFor":"00:00:02","ConfirmWithin":"00:00:03","NoGrantFor":"00:00:04",
        "Ended":[{"Request":{"Value":"00000003-0003-0000-0000-000000000301"},
        "Lease":"00000003-0003-0000-0000-000000000302","Reason":3}],
        "LastEnded":"00000003-0003-0000-0000-000000000302"}
        """.ReplaceLineEndings(""),
        Encoding.UTF8.GetString(LeftKeyJson.ToBytes(Full)));

    private static LeftKey Read(byte[] bytes) => LeftKeyJson.FromBytes(new ReadOnlySequence<byte>(bytes));
}

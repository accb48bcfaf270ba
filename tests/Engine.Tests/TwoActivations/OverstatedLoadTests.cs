namespace LockActors.Engine.Tests;

/// <summary>A grain storage counts a lease's TTL from when a silo first sees its row, so a load may show more time than
/// other silos allow the lease. A holder may rely only on what the answering activation has written.</summary>
public sealed class OverstatedLoadTests : GrainAndStandby
{
    [Fact]
    public void Renewal_AfterALoadThatWasCorrectedByALaterOne_IsValidOnlyForWhatItHasWritten()
    {
        var lease = Hold(Grain, InScope(1));
        Pass(20);
        LoadWith(Standby, secondsLeft: 30);
        Renew(Standby, lease);
        Hold(Grain, InScope(2));
        LoadWith(Standby, secondsLeft: 10);

        Assert.Empty(Standby.Renew(lease, ttl: 15));
        var written = Standby.Effect.Ttl;
        var renewal = Standby.AnswerFrom(Key.Store).Only(AnswerKind.Renewed);

        Assert.Equal(Key.Now + written, renewal.CountedFrom + renewal.ValidFor);
    }

    [Fact]
    public void Confirmation_AfterALoad_IsValidOnlyForWhatTheGrantHasWritten()
    {
        var expiry = Key.Now + Request(1).Ttl;
        var grant = Acquire(Grain, Overdue(Request(1)));
        Pass(1.5);
        LoadWith(Grain, secondsLeft: 30);

        var confirmed = Grain.Confirm(grant.Lease, Request(1).Id).Only(AnswerKind.Renewed);

        Assert.Equal(expiry, confirmed.CountedFrom + confirmed.ValidFor);
    }

    private RestoredLease Stored => Key.Store.Load(Key.Now).Lease!;

    private void LoadWith(Rig at, double secondsLeft) =>
        Key.Run(at, rig => rig.Load(Stored with { Left = TimeSpan.FromSeconds(secondsLeft) }, Key.Store.Fence));
}

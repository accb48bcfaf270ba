using LockActors.TestKit;

namespace LockActors.Engine.Tests;

/// <summary>A machine adopts a lease that another one granted, and may still serve.</summary>
public class RecoveredLeaseTests
{
    private readonly Rig _first = new(manualStore: true);
    private readonly Rig _next = new(manualStore: true, durable: true);

    [Fact]
    public void Extension_OfAFoundLease_BeginsOneEpoch()
    {
        var holder = GrantAndFind(LockMode.Exclusive);

        _next.Renew(holder.Lease);
        Assert.Equal(1, _next.Effect.MoreTokens);
        _next.Placed();
        _next.Renew(holder.Lease);

        Assert.Equal((0, holder.Token.Value + 1), (_next.Effect.MoreTokens, _next.Effect.Fence.Value));
    }

    [Fact]
    public void Upgrade_OfAReaderThatIsNotKnownYet_WaitsForTheUnknownReaders()
    {
        var reader = GrantAndFind(LockMode.Upgradeable);

        Assert.Empty(_next.Upgrade(reader, 2, wait: 60));
        Assert.True(_next.Machine.IsQueued(Some.Request(2)));
    }

    [Fact]
    public void Reader_AfterTheLeaseWasWrittenAgainElsewhere_GetsTheHigherToken()
    {
        var higher = GrantAndFind(LockMode.Shared).Token.Value + 500;
        var stored = _next.Machine.Leave(_next.Now).Lease!;
        _next.Read(2);

        _next.Refused(StoreRefusalKind.FenceTooLow, fence: higher);
        _next.Load(stored with { Token = new(higher) }, higher);

        Assert.Equal(higher, _next.Placed().Only(AnswerKind.Granted).Token.Value);
    }

    /// <summary>A process without a server does not raise the fencing counter when it releases its own lease.</summary>
    [Fact]
    public void LeaseOfAnotherProcess_ThatIsReleasedAfterAMigration_FreesTheLock()
    {
        var fence = Rig.Foreign.Token.Value;
        _next.Load(Rig.Foreign, fence);
        _next.Migrate();

        _next.Acquire(2);
        _next.Refused(StoreRefusalKind.Absent, fence: fence);

        Assert.Equal(StoreVerb.Place, _next.Effect.Verb);
    }

    /// <summary>The grant expires unconfirmed here, while its holder renews it through another instance.</summary>
    [Theory]
    [InlineData(1, AnswerKind.NotHeld)]
    [InlineData(2, AnswerKind.Released)]
    public void Release_OfAnExpiredGrantThatIsStillStored_CountsIfItWasExtendedElsewhere(int epoch, AnswerKind expected)
    {
        _next.Acquire(1, wait: 60, hold: 0, confirm: true);
        _next.Advance(0.1).Only(AnswerKind.Queued);
        _next.Load(null);
        var placed = _next.Effect;
        _next.Placed();
        _next.Advance(2.1);
        Assert.Equal((StoreVerb.Remove, 1), (_next.Effect.Verb, _next.Effect.OldEpoch));
        _next.Failed();

        _next.Release(1);
        var answers = _next.Load(
            new()
            {
                Lease = placed.Lease,
                Token = placed.Token,
                TokenBlock = epoch,
                Request = placed.Request,
                Left = TimeSpan.FromSeconds(20),
            },
            placed.Token.Value + epoch - 1);
        _next.Advance(1);

        answers.Only(expected);
        Assert.Equal((StoreVerb.Remove, epoch == 1 ? 1 : 0), (_next.Effect.Verb, _next.Effect.OldEpoch));
    }

    private Answer GrantAndFind(LockMode mode)
    {
        _first.Acquire(1, mode: mode);
        var placed = _first.Effect;
        _next.Load(
            new() { Lease = placed.Lease, Token = placed.Token, Request = placed.Request, Left = placed.Ttl },
            placed.Token.Value);
        return _first.Placed().Only(AnswerKind.Granted);
    }
}

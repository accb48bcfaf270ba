using LockActors.TestKit;

namespace LockActors.Engine.Tests;

/// <summary>What an activation concludes from the journal of another one.</summary>
public sealed class HolderRecoveryTests
{
    private readonly Activations _key = new();
    private readonly Rig _first;

    public HolderRecoveryTests() => _first = _key.Start();

    /// <summary>The monotonic clock of each machine begins at its own boot.</summary>
    [Theory]
    [InlineData(-900)]
    [InlineData(90_000)]
    public void Holders_OnAMachineWithAnotherClock_KeepTheirRemainingTime(int secondsAhead)
    {
        _key.Take(_first, 1, limit: 3, ttl: 5);
        _key.Take(_first, 2, limit: 3, ttl: 30);
        _key.Take(_first, 3, limit: 3, ttl: 100);
        _key.Now += TimeSpan.FromSeconds(10);
        var next = _key.Start();
        next.Now += TimeSpan.FromSeconds(secondsAhead);

        next.Load(_key.Store.Load(_key.Now).Lease, _key.Store.Fence);

        Assert.Equal([2, 2, 1], [HoldersAfter(0), HoldersAfter(19.9), HoldersAfter(1)]);

        int HoldersAfter(double seconds)
        {
            next.Advance(seconds);
            return next.Snapshot().Holders.Count;
        }
    }

    [Theory]
    [InlineData(false, AnswerKind.Rejected)]
    [InlineData(true, AnswerKind.Granted)]
    public void Acquire_WithAnotherFixedLimit_NeedsEveryLoadedHolderToMixLimits(bool allMix, AnswerKind expected)
    {
        _key.Run(_first, rig => rig.Acquire(Permit(1, mixesLimits: true))).Only(AnswerKind.Granted);
        _key.Run(_first, rig => rig.Acquire(Permit(2, allMix))).Only(AnswerKind.Granted);

        Assert.Equal(expected, _key.Ask(_key.Start(), rig => rig.Take(3, limit: 5)));
    }

    [Fact]
    public void Releases_ThatArriveDuringOneWrite_AreStoredBeforeTheyAreAnswered()
    {
        LeaseId[] leases = [.. Enumerable.Range(1, 3).Select(request => _key.Take(_first, request, limit: 3).Lease)];
        Assert.Empty(_first.Renew(leases[0]));

        Assert.Empty(_first.Release(leases[1]));
        Assert.Empty(_first.Release(leases[2]));

        _first.AnswerFrom(_key.Store).Only(AnswerKind.Renewed);
        Assert.Equal(2, _first.AnswerFrom(_key.Store).Length);
    }

    [Fact]
    public void Holder_ThatChangesAndEndsDuringOneWrite_IsNotRevived()
    {
        var stays = _key.Take(_first, 1).Lease;
        var ends = _key.Take(_first, 2).Lease;
        Assert.Empty(_first.Renew(stays));
        _first.LetExpire(ends);

        _key.Run(_first, rig => rig.Release(ends));

        Assert.Equal(AnswerKind.Granted, _key.Ask(_key.Start(), rig => rig.Take(3, 2)));
    }

    [Fact]
    public void Holder_ThatWasReleasedAtAnOutdatedActivation_StaysEndedAfterItLoadsTheJournal()
    {
        var stays = _key.Take(_first, 1).Lease;
        var ends = _key.Take(_first, 2).Lease;
        _key.Run(_key.Start(), rig => rig.Renew(stays));

        Assert.Equal(AnswerKind.Released, _key.Ask(_first, rig => rig.Release(ends)));

        Assert.Equal(AnswerKind.Lost, _key.Ask(_key.Start(), rig => rig.Renew(ends)));
    }

    [Fact]
    public void UpgradeableReader_ThatIsStillUnknownAfterASecondCrash_KeepsAnotherOneOut()
    {
        var earlier = _key.Start(recordsHolders: false);
        var reader = _key.Run(earlier, rig => rig.Read(1)).Only(AnswerKind.Granted).Lease;
        var unknown = _key.Run(earlier, rig => rig.Acquire(2, mode: LockMode.Upgradeable)).Only(AnswerKind.Granted);
        _key.Run(_key.Start(), rig => rig.Renew(reader));
        var third = _key.Start();

        Assert.Equal(AnswerKind.Busy, _key.Ask(third, rig => rig.Acquire(3, mode: LockMode.Upgradeable)));
        Assert.Equal(AnswerKind.Renewed, _key.Ask(third, rig => rig.Renew(unknown.Lease)));
    }

    [Theory]
    [InlineData(false, AnswerKind.Lost)]
    [InlineData(true, AnswerKind.Renewed)]
    public void Resume_OfAnUnknownHolder_IsBoundByTheRecordedLimitUnlessLimitsMix(bool mixes, AnswerKind expected)
    {
        _key.Run(_first, rig => rig.Acquire(Permit(1, mixes)));
        var unknown = _key.Take(_first, 2).Lease.Next();

        var next = _key.StartAfterFailover(_key.Store.Copy());

        Assert.Equal(expected, _key.Ask(next, rig => rig.Resume(unknown)));
    }

    private static LockRequest Permit(int request, bool mixesLimits) => new()
    {
        Id = Some.Request(request),
        Ttl = TimeSpan.FromSeconds(30),
        Mode = LockMode.Semaphore,
        Limit = 2,
        AllowMixedLimits = mixesLimits,
    };
}

using LockActors.TestKit;

namespace LockActors.Engine.Tests;

/// <summary>A read lock that gets so many readers that they are recorded in the background.</summary>
public class HotReadLockTests
{
    private readonly Activations _key = new();
    private readonly Rig _first;
    private readonly LeaseId _recorded;

    public HotReadLockTests()
    {
        _first = _key.Start();
        _recorded = _key.Run(_first, rig => rig.Read(1)).Only(AnswerKind.Granted).Lease;
        for (var request = 100; request < 200; request++)
        {
            var brief = _key.Run(_first, rig => rig.Read(request)).Only(AnswerKind.Granted).Lease;
            _key.Run(_first, rig => rig.Release(brief));
        }
    }

    [Fact]
    public void Reader_ComesAndGoesWithoutAStoreCall()
    {
        _first.Release(_first.Read(2).Only(AnswerKind.Granted).Lease).Only(AnswerKind.Released);

        Assert.Equal(StoreVerb.None, _first.Effect.Verb);
    }

    [Fact]
    public void Reader_ThatACrashLeftUnrecorded_KeepsItsLockAndKeepsWritersOut()
    {
        var unrecorded = _first.Read(2).Only(AnswerKind.Granted).Lease;
        var next = _key.Start();
        _key.Run(next, rig => rig.Release(_recorded));
        _key.Now += TimeSpan.FromSeconds(29);

        Assert.Equal(AnswerKind.Busy, _key.Ask(next, rig => rig.Acquire(3)));
        Assert.Equal(AnswerKind.Renewed, _key.Ask(next, rig => rig.Resume(unrecorded)));
    }

    /// <summary>The journal is complete again once the unrecorded readers have expired, so its removal by another
    /// activation is no data loss.</summary>
    [Fact]
    public void Lease_ThatEndsElsewhereAfterItsUnknownReaders_IsFreeAtTheActivationThatClaimedIt()
    {
        var claimer = _key.Start();
        Assert.Equal(AnswerKind.Renewed, _key.Ask(claimer, rig => rig.Renew(_recorded, ttl: 90)));
        _key.Now += TimeSpan.FromSeconds(35);
        Assert.Equal(AnswerKind.Released, _key.Ask(_key.Start(), rig => rig.Release(_recorded)));

        Assert.Equal(AnswerKind.Granted, _key.Ask(claimer, rig => rig.Acquire(3)));
    }

    /// <summary>A silo that resumes gets the calls of its whole pause at once, while a standby serves the key.
    /// </summary>
    [Fact]
    public void LateReaders_OfAQuietLock_DoNotMakeItHot()
    {
        _key.Now += TimeSpan.FromSeconds(0.2);
        _key.Run(_first, rig => rig.Expire());
        for (var number = 200; number < 310; number++)
        {
            var late = new LockRequest { Id = Some.Request(number), Mode = LockMode.Shared, IsOverdue = true };
            var grant = _key.Run(_first, rig => rig.Acquire(late)).Only(AnswerKind.Granted);
            _key.Run(_first, rig => rig.Release(grant.Lease));
        }

        var standby = _key.Start();
        _key.Run(standby, rig => rig.Release(_recorded));

        Assert.Equal(AnswerKind.Granted, _key.Ask(standby, rig => rig.Acquire(3)));
    }

    [Fact]
    public void UpgradeableReader_IsStillRecordedBeforeItIsAnswered()
    {
        Assert.Empty(_first.Acquire(2, mode: LockMode.Upgradeable));
        var ended = _first.AnswerFrom(_key.Store).Only(AnswerKind.Granted).Lease;
        Assert.Empty(_first.Release(ended));
        _first.AnswerFrom(_key.Store).Only(AnswerKind.Released);
        var next = _key.Start();

        Assert.Equal(AnswerKind.Lost, _key.Ask(next, rig => rig.Renew(ended)));
        Assert.Equal(AnswerKind.Granted, _key.Ask(next, rig => rig.Acquire(3, mode: LockMode.Upgradeable)));
    }

    /// <summary>A replica may lack an upgradeable reader, whatever its journal says.</summary>
    [Theory]
    [InlineData(false, true)]
    [InlineData(true, false)]
    public void UpgradeableReader_AfterACrashAndAMigration_JoinsIfOnlyPlainReadersAreUnknown(bool failsOver, bool joins)
    {
        var second = failsOver ? _key.StartAfterFailover(_key.Store) : _key.Start();
        _key.Run(second, static rig => rig.Acquire(2));
        var third = _key.Start();
        third.Machine.TakeOver(second.Leave(), third.Moment);

        var answer = _key.Ask(third, static rig => rig.Acquire(3, mode: LockMode.Upgradeable));

        Assert.Equal(joins ? AnswerKind.Granted : AnswerKind.Busy, answer);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Record_AtAGracefulStopOrOnceTheLockIsQuiet_IsComplete(bool stops)
    {
        var late = _first.Read(2).Only(AnswerKind.Granted).Lease;
        _first.Release(_recorded).Only(AnswerKind.Released);
        _key.Now += TimeSpan.FromSeconds(stops ? 0 : 0.2);
        _key.Run(_first, rig => stops ? rig.Drain() : rig.AdvanceTo(_key.Now));
        var next = _key.Start();

        Assert.Equal(AnswerKind.Busy, _key.Ask(next, rig => rig.Acquire(3)));
        Assert.Equal(AnswerKind.Released, _key.Ask(next, rig => rig.Release(late)));
        Assert.Equal(AnswerKind.Granted, _key.Ask(next, rig => rig.Acquire(4)));
    }

    /// <summary>The stored journal still says that it is complete, so a crash would lose an unrecorded reader.
    /// </summary>
    [Fact]
    public void Reader_OfALockThatBecameHotDuringAWrite_WaitsForTheStore()
    {
        _key.Now += TimeSpan.FromSeconds(0.2);
        _key.Run(_first, rig => rig.Expire());
        Assert.All(Enumerable.Range(200, 100), request => Assert.Empty(_first.Read(request)));
        _first.AnswerFrom(_key.Store);

        Assert.Empty(_first.Read(2));
    }

    [Fact]
    public void Reader_DuringTheWriteThatCompletesTheRecord_WaitsForTheStore()
    {
        _first.Freeze(0.2);
        _first.Expire();

        Assert.Empty(_first.Read(2));
    }
}

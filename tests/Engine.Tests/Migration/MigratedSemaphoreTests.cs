using LockActors.TestKit;

namespace LockActors.Engine.Tests;

/// <summary>A semaphore that migrates while no complete journal has its limit and its permits.</summary>
public sealed class MigratedSemaphoreTests
{
    private const int Limit = 5;

    private readonly Activations _key = new();

    /// <summary>Without its limit, Redis stores the lease as one that no other lock service can share.</summary>
    [Theory]
    [InlineData(false, Limit)]
    [InlineData(true, StoreEffect.NoFixedLimit)]
    public void Restore_AfterTheMigration_HasTheLimitOfTheHolders(bool mixesLimits, int holdersLimit)
    {
        var first = _key.Start();
        var request = new LockRequest
        {
            Id = Some.Request(1),
            Mode = LockMode.Semaphore,
            Limit = Limit,
            AllowMixedLimits = mixesLimits,
        };
        _key.Run(first, rig => rig.Acquire(request)).Only(AnswerKind.Granted);
        var next = TakeOver(first.Leave());

        next.Load(null);

        Assert.Equal((Limit, holdersLimit), (next.Effect.Limit, next.Effect.HoldersLimit));
    }

    [Fact]
    public void Request_WithAnotherLimit_IsStillRejectedInAStoreWithoutJournals()
    {
        var first = _key.Start(recordsHolders: false);
        _key.Take(first, 1, limit: 1);
        var next = TakeOver(first.Leave(), recordsHolders: false);

        Assert.Equal(AnswerKind.Rejected, _key.Ask(next, static rig => rig.Take(2, Limit)));
    }

    /// <summary>Other lock services could otherwise take the permits of the unknown holders.</summary>
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Restore_AfterTheMigration_HasThePermitsOfUnknownHolders(bool isLostBeforeTheLoad)
    {
        var first = _key.Start();
        var known = _key.Take(first, 1, Limit).Lease;
        var second = _key.StartAfterFailover(_key.Store, storedPermits: 3);
        _key.Run(second, rig => rig.Renew(known)).Only(AnswerKind.Renewed);
        var next = TakeOver(second.Leave());

        next.Load(isLostBeforeTheLoad ? null : _key.Store.Load(_key.Now).Lease, fence: 0);

        Assert.Equal(3, next.Effect.PermitsInUse);
    }

    private Rig TakeOver(LeftKey left, bool recordsHolders = true)
    {
        var next = _key.Start(recordsHolders);
        next.Machine.TakeOver(left, next.Moment);
        return next;
    }
}

using LockActors.Client.Orleans;
using LockActors.Contracts;
using LockActors.TestKit;

namespace LockActors.Grains.Tests;

/// <summary>The notice of an early release on its way to a lock grain.</summary>
public sealed class LetExpireTests(OneSilo silo) : IClassFixture<OneSilo>
{
    /// <summary>A silo of an earlier release does not read the request context, so it sees the call like this.
    /// </summary>
    [Fact]
    public async Task LetExpire_WithoutItsContextEntry_IsUnsupportedAndChangesNothing()
    {
        var grain = silo.Grains.GetGrain<ILockGrain>("let-expire/older");
        var lease = (await grain.AcquireAsync(new AcquireCall())).Grant!.LeaseId;

        var result = await grain.RenewAsync(lease, TimeSpan.Zero);

        Assert.Equal(LetExpireOutcome.Unsupported, LetExpireEncoding.OutcomeOf(result));
        Assert.Equal(LockOutcome.Busy, (await grain.AcquireAsync(new AcquireCall())).Outcome);
    }

    [Fact]
    public async Task LetExpire_OfAHeldLease_LeavesNothingInTheContextOfItsCaller()
    {
        using var service = new OrleansLockService(silo.Grains);
        var grant = (await service.AcquireAsync("let-expire/context", Some.LockRequest(1))).Grant!;

        Assert.Equal(LetExpireOutcome.Noted, await service.LetExpireAsync(grant.Key, grant.LeaseId));

        Assert.False(LetExpireEncoding.TryRead(TimeSpan.Zero, out _));
    }
}

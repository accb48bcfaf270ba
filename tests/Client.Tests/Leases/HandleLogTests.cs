using LockActors.TestKit;

namespace LockActors.Client.Tests;

/// <summary>What the log says about a held lock.</summary>
public sealed class HandleLogTests : HandleTestBase
{
    [Theory]
    [InlineData(RenewOutcome.Unavailable, "Redis is loading")]
    [InlineData(RenewOutcome.Rejected, "ttlMs is too long")]
    public void Renewal_ThatFailsOnce_IsLoggedWithItsCauseAndTheTimeLeft(RenewOutcome outcome, string cause)
    {
        Take();
        Service.OnRenew = _ => new(outcome == RenewOutcome.Rejected
            ? new RenewReply(outcome, Violation: new("ttlMs", cause))
            : new RenewReply(outcome, Cause: cause));

        Clock.Advance(10);

        AssertLogged($"failed ({cause}). It stays held for {Validity - TimeSpan.FromSeconds(10)};");
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public async Task Renewal_ThatThrowsAloneOrInABatch_IsLoggedWithItsException(int batchSize)
    {
        Service.MaxRenewals = batchSize;
        await using var first = await Client.AcquireAsync("a");
        await using var second = await Client.AcquireAsync("b");
        Service.OnRenew = static _ => throw new IOException("the wire broke");

        Clock.Advance(10);

        AssertLogged("the outcome is unknown. System.IO.IOException: the wire broke");
    }

    [Fact]
    public async Task Lock_WithoutAFault_LogsNothing()
    {
        Service.MaxRenewals = 2;
        await using (await Client.AcquireAsync("a"))
        await using (await Client.AcquireAsync("b"))
        {
            Clock.Advance(10);
        }

        Assert.Equal([2], Service.Batches);
        Assert.Empty(Log.All);
    }

    [Fact]
    public void Release_ThatThrows_IsLoggedWithItsException()
    {
        Service.OnRelease = static () => throw new TimeoutException("the silo is slow");

        _ = Take().ReleaseAsync().AsTask();

        AssertLogged("the outcome is unknown. System.TimeoutException: the silo is slow");
    }

    [Fact]
    public async Task Release_BesideUnknownHolders_SaysHowLongTheLockStaysHeld()
    {
        var reply = new ReleaseReply(ReleaseOutcome.Released) { StaysHeldFor = TimeSpan.FromSeconds(7) };
        Service.OnRelease = () => new(reply);

        Assert.True(await Take().ReleaseAsync());

        AssertLogged("counts as held for another 00:00:07");
    }

    [Fact]
    public async Task SavedLock_ThatIsRevoked_IsLoggedAsLost()
    {
        await Take().SaveAsync();
        Service.OnRenew = static _ => new(new RenewReply(RenewOutcome.Lost, Reason: EndReason.Revoked));

        Clock.Advance(10);

        AssertLogged("is lost (Revoked)");
    }

    [Fact]
    public async Task Renewal_ThatIsRefusedAfterTheRelease_IsNoLoss()
    {
        var reply = new TaskCompletionSource<RenewReply>();
        Service.OnRenew = _ => new(reply.Task);
        var handle = Take();
        var renewal = handle.RenewAsync().AsTask();
        await handle.ReleaseAsync();

        reply.SetResult(new(RenewOutcome.Lost, Reason: EndReason.Released));

        await Assert.ThrowsAsync<LockLostException>(renewal.Soon);
        Assert.Empty(Log.All);
    }

    private void AssertLogged(string text) =>
        Assert.Contains(Log.All, line => line.Contains(text, StringComparison.Ordinal));
}

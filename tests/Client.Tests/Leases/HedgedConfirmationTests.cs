using LockActors.TestKit;

namespace LockActors.Client.Tests;

/// <summary>Two attempts to confirm a grant reach a grain and its standby, which may answer differently.</summary>
public sealed class HedgedConfirmationTests
{
    [Theory]
    [InlineData(RenewOutcome.Lost, RenewOutcome.Renewed, LockOutcome.Ended, 1)]
    [InlineData(RenewOutcome.Lost, RenewOutcome.Lost, LockOutcome.Ended, 0)]
    [InlineData(RenewOutcome.Renewed, RenewOutcome.Lost, LockOutcome.Granted, 0)]
    [InlineData(RenewOutcome.Renewed, RenewOutcome.Renewed, LockOutcome.Granted, 0)]
    public async Task LateAnswer_ReleasesOnlyALeaseThatTheCallerDidNotGet(
        RenewOutcome first, RenewOutcome late, LockOutcome expected, int expectedReleases)
    {
        var (clock, attempts, releases) = (new SimClock(), 0, 0);
        var lateAnswer = new TaskCompletionSource<RenewReply>();
        var ttl = TimeSpan.FromSeconds(30);
        var confirmation = new GrantConfirmation(
            new() { Key = "k", LeaseId = Some.Lease(1), Token = new(1), Ttl = ttl, ValidFor = ttl, CountedFrom = ttl },
            () => ++attempts == 1 ? new(lateAnswer.Task) : new(new RenewReply(first)),
            giveBack: static () => Task.CompletedTask,
            release: () => Task.FromResult(++releases),
            clock,
            static () => false);
        var confirming = confirmation.RunAsync(clock.Now + ttl, CancellationToken.None);
        Inline.Run(() => clock.Advance(1));
        var reply = await confirming.Soon();

        Inline.Run(() => lateAnswer.SetResult(new(late)));

        Assert.Equal((expected, expectedReleases), (reply.Outcome, releases));
    }
}

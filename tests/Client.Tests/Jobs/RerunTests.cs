using LockActors.Jobs;
using LockActors.TestKit;

namespace LockActors.Client.Tests.Jobs;

public sealed class RerunTests : JobTestBase
{
    private static readonly LockedJobOptions Rerun = new() { RerunIfInterrupted = true };

    [Theory]
    [InlineData(true, "succeeded")]
    [InlineData(false, "interrupted")]
    public async Task Run_ThatAShutdownCancels_IsRepeatedOnlyWithTheOption(bool reruns, string outcome)
    {
        var options = new LockedJobOptions { RerunIfInterrupted = reruns };
        var first = await StartAsync(options: options, instance: new() { Work = Hang });
        await using var second = await StartAsync(options: options);
        await (await first.AtAsync(Night)).UntilRunsAsync(1);
        await second.AtAsync(Night);
        await UntilWaitingAsync();

        await first.DisposeAsync();

        Assert.Equal(outcome, await second.OutcomeAsync());
        Assert.Contains("was cancelled", Assert.Single(first.Log.All), StringComparison.Ordinal);
        Assert.Equal(reruns ? [Night] : [], second.Runs.Select(static run => run.DueAt));
    }

    [Fact]
    public async Task Run_WhoseProcessDies_IsRepeatedOnce()
    {
        var dead = await StartDyingAsync(options: Rerun);
        await using var second = await StartAsync(options: Rerun);
        await using var third = await StartAsync(options: Rerun);
        await second.AtAsync(Night);

        Assert.Equal("succeeded", await AdvanceToOutcomeAsync(second));

        Assert.Equal("elsewhere", await third.OutcomeAtAsync(Night.AddMinutes(1)));
        Assert.True(second.Runs.Single().Handle.Token > dead.Runs.Single().Handle.Token);
    }

    [Theory]
    [InlineData(30, 15)]
    [InlineData(60, 30)]
    public async Task Run_WhoseProcessDies_FreesItsLockWellWithinTheMisfireThreshold(int interval, int threshold)
    {
        await StartDyingAsync(TimeSpan.FromSeconds(interval), Rerun);

        Clock.Advance(threshold / 2.0);

        Assert.Equal(LockState.Free, (await Service.GetAsync("job")).State);
    }

    [Fact]
    public async Task Run_ThatIsInterruptedAfterTheMisfireThreshold_IsReported()
    {
        var options = Rerun with { MisfireThreshold = TimeSpan.FromSeconds(20) };
        await StartDyingAsync(options: options);
        await using var second = await StartAsync(options: options);
        await second.AtAsync(Night);
        await second.AtAsync(Night.AddSeconds(21));

        Assert.Equal("interrupted", await AdvanceToOutcomeAsync(second));

        Assert.Empty(second.Runs);
    }

    [Fact]
    public async Task Run_ThatOnlyLostItsTurnLock_IsNotRepeated()
    {
        var gate = new TaskCompletionSource();
        await using var first = await StartAsync(options: Rerun, instance: new() { Work = _ => gate.Task });
        await using var second = await StartAsync(options: Rerun);
        await (await first.AtAsync(Night)).UntilRunsAsync(1);
        await Service.RevokeAsync("job@20260101T020000/turn");
        await second.AtAsync(Night);
        await Poll.UntilAsync(
            async () => (await Service.GetAsync("job")).WaiterCount == 1, "a waiting rerun", TimeSpan.FromMinutes(1));

        gate.SetResult();

        Assert.Equal(("succeeded", "elsewhere"), (await first.OutcomeAsync(), await second.OutcomeAsync()));
        Assert.Empty(second.Runs);
    }

    [Theory]
    [InlineData(1, true)]
    [InlineData(60, false)]
    public async Task End_DuringAnOutage_IsRecordedLaterOrReported(int secondsLater, bool isRecorded)
    {
        var calls = 0;
        var service = Interposed.Before(Service, (_, arguments) =>
            arguments is [LockKey { Value: "job@20260101T020000/done" }, LockRequest, _] && ++calls <= 2
                ? Unanswered()
                : null);
        await using var first = await StartAsync(service, options: Rerun);
        await first.AtAsync(Night, timers: 2);

        await first.AtAsync(Night.AddSeconds(secondsLater), timers: isRecorded ? 2 : 1);
        first.Wake(Night.AddSeconds(secondsLater + 1));

        Assert.Equal("succeeded", await first.OutcomeAsync());
        Assert.Equal(isRecorded, (await Service.GetAsync("job@20260101T020000/done")).State != LockState.Free);
        Assert.Equal(isRecorded, !first.Log.All.Any(line => line.Contains("not recorded", StringComparison.Ordinal)));
    }

    [Fact]
    public async Task Run_ThatThrows_IsNotRepeated()
    {
        await using var first = await StartAsync(options: Rerun);
        await using var second = await StartAsync(options: Rerun);
        first.Work = static _ => throw new InvalidOperationException("no paper");

        Assert.Equal("failed", await first.OutcomeAtAsync(Night));

        Assert.Equal("elsewhere", await second.OutcomeAtAsync(Night));
    }
}

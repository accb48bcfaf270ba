using LockActors.Jobs;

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
    public async Task Run_ThatThrows_IsNotRepeated()
    {
        await using var first = await StartAsync(options: Rerun);
        await using var second = await StartAsync(options: Rerun);
        first.Work = static _ => throw new InvalidOperationException("no paper");

        Assert.Equal("failed", await first.OutcomeAtAsync(Night));

        Assert.Equal("elsewhere", await second.OutcomeAtAsync(Night));
    }
}

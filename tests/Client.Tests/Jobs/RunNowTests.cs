using LockActors.Jobs;
using LockActors.TestKit;
using Microsoft.Extensions.DependencyInjection;

namespace LockActors.Client.Tests.Jobs;

public sealed class RunNowTests : JobTestBase
{
    [Fact]
    public async Task RunNow_ExcludesOtherRuns_InEveryInstance()
    {
        var gate = new TaskCompletionSource();
        await using var first = await StartAsync(instance: new() { Work = _ => gate.Task });
        await using var second = await StartAsync();
        var running = RunNowAsync(first);
        await first.UntilRunsAsync(1);

        Assert.False(await RunNowAsync(first));
        Assert.False(await RunNowAsync(second));
        Assert.Equal("skipped", await second.OutcomeAtAsync(Night));
        gate.SetResult();

        Assert.True(await running);
        Assert.True(await RunNowAsync(second));
        Assert.Equal(Night.AddHours(-1), first.Runs.Single().DueAt);
    }

    [Fact]
    public async Task RunNow_OfADisabledJobThatThrows_ThrowsAndFreesTheLock()
    {
        await using var one = await StartAsync(options: new() { Enabled = false });
        one.Work = static _ => throw new InvalidOperationException("no paper");

        await Assert.ThrowsAsync<InvalidOperationException>(() => RunNowAsync(one));

        Assert.Equal("failed", await one.OutcomeAsync());
        Assert.Equal(LockState.Free, (await Service.GetAsync("job")).State);
    }

    [Fact]
    public async Task RunNow_WhenItsLockIsRevoked_ThrowsThatItIsLost()
    {
        await using var one = await StartAsync(instance: new() { Work = Hang });
        var running = RunNowAsync(one);
        await one.UntilRunsAsync(1);

        await Service.RevokeAsync("job");
        Clock.Advance(31);

        await Assert.ThrowsAsync<LockLostException>(() => running);
    }

    [Fact]
    public async Task RunNow_WhenTheHostStops_IsCancelled()
    {
        var one = await StartAsync(options: new() { Enabled = false }, instance: new() { Work = Hang });
        var running = RunNowAsync(one);
        await one.UntilRunsAsync(1);

        await one.DisposeAsync();

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => running);
    }

    [Fact]
    public async Task RunNow_OfAnUnknownKey_NamesIt()
    {
        await using var one = await StartAsync();

        var error = await Assert.ThrowsAsync<ArgumentException>(() => RunNowAsync(one, "other"));

        Assert.Contains("'other'", error.Message, StringComparison.Ordinal);
    }

    private static Task<bool> RunNowAsync(JobInstance instance, string key = "job") =>
        instance.Services.GetRequiredService<ILockedJobRunner>().TryRunAsync(key).Soon();
}

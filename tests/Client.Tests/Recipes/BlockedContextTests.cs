using LockActors.TestKit;
using Microsoft.Extensions.Logging;

namespace LockActors.Client.Tests;

/// <summary>Programs of release 0.4 that block a thread with a synchronization context, or let its loop end. The
/// context is never pumped, so each test takes the 3 s for which a callback waits.</summary>
[Trait(TestLength.Name, TestLength.Medium)]
public sealed class BlockedContextTests : LocalTestBase
{
    [Fact]
    public async Task RunAndElection_OnALoopThatRunsNothing_CompleteWithAWarningAndFreeTheirLocks()
    {
        var log = new LogLines(LogLevel.Warning);
        using var client = new LockClient(Service, time: Clock, log: new Logger<LockClient>(log));
        var working = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var lost = false;
        var holder = await Second.AcquireAsync("work");

        var run = new MessageLoop().Handle(() => client.RunAsync("work", static (_, _) => Task.FromResult(42)));
        var election = await new MessageLoop().Handle(() => client.ElectLeaderAsync(
            "leader", (_, _) => Task.FromResult(working.TrySetResult()), () => Task.FromResult(lost = true)));
        await holder.DisposeAsync();

        Assert.Equal(42, await run.Soon());
        await working.Task.Soon();
        await election.DisposeAsync().AsTask().Soon();
        Assert.True(lost);
        Assert.Null((await Service.GetAsync("work")).Holder);
        Assert.Null((await Service.GetAsync("leader")).Holder);
        Assert.Equal(2, log.All.Count);
        Assert.All(log.All, static line => Assert.Contains("thread pool", line, StringComparison.Ordinal));
    }
}

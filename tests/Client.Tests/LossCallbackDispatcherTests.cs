using LockActors.TestKit;

namespace LockActors.Client.Tests;

/// <summary>These tests run alone, because all clients of a process share the dispatcher's threads.</summary>
[CollectionDefinition(nameof(LossCallbackDispatcherTests), DisableParallelization = true)]
[Collection(nameof(LossCallbackDispatcherTests))]
public sealed class LossCallbackDispatcherTests
{
    private const int DedicatedThreads = 64;

    [Fact]
    public async Task Cancel_WhileCallbacksBlockAllDedicatedThreads_StillSignalsTheLoss()
    {
        var gate = new TaskCompletionSource();
        try
        {
            for (var blocked = 0; !await IsCalledOnThePoolAsync(); blocked++)
            {
                Assert.True(blocked < DedicatedThreads, $"{blocked} callbacks block, and another got its own thread.");
                Cancel(gate.Task.Wait);
            }
        }
        finally
        {
            gate.SetResult();
        }

        await Poll.UntilAsync(
            static async () => !await IsCalledOnThePoolAsync(), "a dedicated thread", TimeSpan.FromMinutes(1));
    }

    private static Task<bool> IsCalledOnThePoolAsync()
    {
        var called = new TaskCompletionSource<bool>(TaskCreationOptions.RunContinuationsAsynchronously);
        Cancel(() => called.SetResult(Thread.CurrentThread.IsThreadPoolThread));
        return called.Task.Soon();
    }

    private static void Cancel(Action callback)
    {
        // Not disposed of, because its callback outlives this call.
        var source = new CancellationTokenSource();
        source.Token.Register(callback);

        LossCallbackDispatcher.Cancel(source, static _ => { });

        Assert.True(source.IsCancellationRequested);
    }
}

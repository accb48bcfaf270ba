using LockActors.TestKit;

namespace LockActors.Client.Tests;

public sealed class LossCallbackDispatcherTests
{
    private readonly LossCallbackDispatcher _dispatcher = new(maxThreads: 2);

    [Fact]
    public async Task Cancel_WhileCallbacksBlockAllDedicatedThreads_StillSignalsTheLoss()
    {
        var gate = new TaskCompletionSource();
        try
        {
            Assert.False(await IsCalledOnThePoolAsync(blockUntil: gate.Task));
            Assert.False(await IsCalledOnThePoolAsync(blockUntil: gate.Task));

            Assert.True(await IsCalledOnThePoolAsync(blockUntil: Task.CompletedTask));
        }
        finally
        {
            gate.SetResult();
        }

        await Poll.UntilAsync(
            async () => !await IsCalledOnThePoolAsync(blockUntil: Task.CompletedTask),
            "a dedicated thread",
            TimeSpan.FromMinutes(1));
    }

    private Task<bool> IsCalledOnThePoolAsync(Task blockUntil)
    {
        var called = new TaskCompletionSource<bool>(TaskCreationOptions.RunContinuationsAsynchronously);

        // Not disposed of, because its callback outlives this call.
        var source = new CancellationTokenSource();
        source.Token.Register(() =>
        {
            called.SetResult(Thread.CurrentThread.IsThreadPoolThread);
            blockUntil.Wait();
        });

        _dispatcher.Cancel(source, static _ => { });

        Assert.True(source.IsCancellationRequested);
        return called.Task.Soon();
    }
}

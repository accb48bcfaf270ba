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

    [Fact]
    public async Task Cancel_OfMoreBlockingCallbacksThanThreads_CancelsAllTokensAndRunsAllCallbacks()
    {
        var (gate, called) = (new TaskCompletionSource(), 0);
        var sources = Enumerable.Range(0, 4).Select(static _ => new CancellationTokenSource()).ToList();
        sources.ForEach(source => source.Token.Register(Block));

        _dispatcher.Cancel(sources.ConvertAll(static source => (source, (Action<Exception>)(static _ => { }))));

        var cancelled = sources.Count(static source => source.IsCancellationRequested);
        gate.SetResult();
        Assert.Equal(4, cancelled);
        await Poll.UntilAsync(() => Volatile.Read(ref called) == 4, "all callbacks", TimeSpan.FromMinutes(1));

        void Block()
        {
            gate.Task.Wait();
            Interlocked.Increment(ref called);
        }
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

        _dispatcher.Cancel([(source, static _ => { })]);

        Assert.True(source.IsCancellationRequested);
        return called.Task.Soon();
    }
}

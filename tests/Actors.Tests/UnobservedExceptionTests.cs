using System.Collections.Concurrent;
using LockActors.TestKit;

namespace LockActors.Actors.Tests;

/// <summary>Applications log <see cref="TaskScheduler.UnobservedTaskException"/> as an error, so an outcome that its
/// caller has handled must not raise it.</summary>
[Collection(nameof(UnobservedExceptionTests))]
[CollectionDefinition(nameof(UnobservedExceptionTests), DisableParallelization = true)]
public sealed class UnobservedExceptionTests : IDisposable
{
    private readonly ConcurrentQueue<Exception> _unobserved = new();

    public UnobservedExceptionTests() => TaskScheduler.UnobservedTaskException += OnUnobserved;

    public void Dispose() => TaskScheduler.UnobservedTaskException -= OnUnobserved;

    [Fact]
    public async Task Acquire_ThatIsCancelledWhileItWaits_LeavesNoUnobservedException()
    {
        using var service = new LocalLockService(time: new SimClock());
        await service.AcquireAsync(Some.Key, new LockRequest { Id = RequestId.New() });
        var tokens = new List<CancellationToken>();

        // Several waits, because the task of the last one may still be referenced.
        for (var i = 0; i < 10; i++)
        {
            using var cancellation = new CancellationTokenSource();
            tokens.Add(cancellation.Token);
            var request = new LockRequest { Id = RequestId.New(), Wait = TimeSpan.FromMinutes(1) };
            var waiting = service.AcquireAsync(Some.Key, request, cancellation.Token).AsTask();
            await cancellation.CancelAsync();
            await Assert.ThrowsAnyAsync<OperationCanceledException>(() => waiting.Soon());
        }

        GC.Collect();
        GC.WaitForPendingFinalizers();

        Assert.DoesNotContain(
            _unobserved.OfType<OperationCanceledException>(), error => tokens.Contains(error.CancellationToken));
    }

    private void OnUnobserved(object? sender, UnobservedTaskExceptionEventArgs raised) =>
        _unobserved.Enqueue(raised.Exception.GetBaseException());
}

using LockActors.TestKit;

namespace LockActors.Actors.Tests;

[Collection(nameof(UnobservedExceptionTests))]
[CollectionDefinition(nameof(UnobservedExceptionTests), DisableParallelization = true)]
public sealed class UnobservedExceptionTests
{
    [Fact]
    public async Task Acquire_ThatIsCancelledWhileItWaits_LeavesNoUnobservedException()
    {
        using var unobserved = new UnobservedExceptions();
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

        Assert.DoesNotContain(
            unobserved.Collect().OfType<OperationCanceledException>(),
            error => tokens.Contains(error.CancellationToken));
    }
}

using LockActors.Client.Orleans;
using LockActors.Contracts;
using LockActors.TestKit;
using NSubstitute;

namespace LockActors.Grains.Tests;

/// <summary>A caller cancels, and the grain call fails later, as it does when its silo has died.</summary>
[Collection(nameof(UnobservedExceptionTests))]
[CollectionDefinition(nameof(UnobservedExceptionTests), DisableParallelization = true)]
public sealed class UnobservedExceptionTests
{
    private readonly LateFailures _calls = new();

    [Theory]
    [InlineData(nameof(ILockGrain.ConfirmAsync))]
    [InlineData(nameof(ILockGrain.ReleaseAsync))]
    [InlineData(nameof(ILockGrain.CancelAsync))]
    [InlineData(nameof(ILockGrain.RevokeAsync))]
    public async Task Call_ThatIsCancelledBeforeItFails_LeavesNoUnobservedException(string method)
    {
        var grains = Substitute.For<IGrainFactory>();
        var grain = Interposed.BeforeAny(Substitute.For<ILockGrain>(), (called, _) => Hang(called));
        grains.GetGrain<ILockGrain>(Some.Key.Value).Returns(grain);
        using var service = new OrleansLockService(grains, time: new SimClock());

        // Several calls, because the task of the last one may still be referenced.
        for (var i = 0; i < 10; i++)
        {
            using var cancellation = new CancellationTokenSource();
            var calling = CallAsync(service, method, cancellation.Token);
            await cancellation.CancelAsync();
            await Assert.ThrowsAnyAsync<OperationCanceledException>(() => calling.Soon());
        }

        await _calls.AssertObservedAsync();
    }

    private static Task CallAsync(OrleansLockService service, string method, CancellationToken token) => method switch
    {
        nameof(ILockGrain.ConfirmAsync) => service.ConfirmAsync(Some.Key, Some.Lease(1), token).AsTask(),
        nameof(ILockGrain.ReleaseAsync) => service.ReleaseAsync(Some.Key, Some.Lease(1), null, token).AsTask(),
        nameof(ILockGrain.CancelAsync) => service.CancelAsync(Some.Key, Some.Request(1), token).AsTask(),
        _ => service.RevokeAsync(Some.Key, null, token).AsTask(),
    };

    private object? Hang(string method) => method switch
    {
        nameof(ILockGrain.ConfirmAsync) => _calls.HangAsValueTask<RenewResult>(),
        nameof(ILockGrain.ReleaseAsync) => _calls.HangAsValueTask<ReleaseResult>(),
        nameof(ILockGrain.CancelAsync) => _calls.HangAsValueTask<CancelOutcome>(),
        nameof(ILockGrain.RevokeAsync) => _calls.HangAsValueTask<RevokeOutcome>(),
        _ => null,
    };
}

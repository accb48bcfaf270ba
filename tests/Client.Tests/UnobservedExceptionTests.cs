using LockActors.Actors;
using LockActors.TestKit;

namespace LockActors.Client.Tests;

/// <summary>The client stops waiting for a call, which fails later.</summary>
[Collection(nameof(UnobservedExceptionTests))]
[CollectionDefinition(nameof(UnobservedExceptionTests), DisableParallelization = true)]
public sealed class UnobservedExceptionTests
{
    private readonly SimClock _clock = new();
    private readonly LateFailures _calls = new();

    [Fact]
    public async Task Timeout_WhoseLookupOfTheHolderFailsLate_LeavesNoUnobservedException()
    {
        using var local = new LocalLockService(time: _clock);
        var service = Interposed.Before(
            local,
            (method, _) => method == nameof(ILockService.GetAsync) ? _calls.HangAsValueTask<LockSnapshot>() : null);

        // Several calls, because the task of the last one may still be referenced.
        for (var i = 0; i < 10; i++)
        {
            var explaining = HolderLookup.ExplainTimeoutAsync(service, Some.Key, TimeSpan.Zero, _clock, isFirst: false)
                .AsTask();
            _clock.Advance(BestEffortRetry.Courtesy);
            Assert.Null((await explaining.Soon()).Holder);
        }

        await _calls.AssertObservedAsync();
    }

    [Fact]
    public async Task Resume_ThatIsCancelledBeforeItsRenewalFails_LeavesNoUnobservedException()
    {
        using var local = new LocalLockService(time: _clock);
        var service = Interposed.Before(
            local,
            (method, _) => method == nameof(ILockService.ResumeAsync) ? _calls.HangAsValueTask<RenewReply>() : null);
        using var client = new LockClient(service, time: _clock);
        using var earlier = new LockClient(local, time: _clock);
        var held = await earlier.AcquireAsync(Some.Key);
        var saved = await held.SaveAsync().Soon();

        for (var i = 0; i < 10; i++)
        {
            using var cancellation = new CancellationTokenSource();
            var resuming = client.TryResumeAsync(saved, cancellationToken: cancellation.Token).AsTask();
            await cancellation.CancelAsync();
            await Assert.ThrowsAnyAsync<OperationCanceledException>(() => resuming.Soon());
        }

        await _calls.AssertObservedAsync();
    }
}

using LockActors.Client;
using LockActors.TestKit;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging.Abstractions;
using NSubstitute;

namespace LockActors.Grains.Tests;

/// <summary>How long calls wait while Orleans stops, and after it has stopped.</summary>
public sealed class ShutdownDeadlineTests
{
    private readonly SimClock _clock = new();

    [Theory]
    [InlineData(7, 7)]
    [InlineData(86_401, 86_400)]
    public async Task Acquire_EachTimeAfterTheShutdown_AwaitsItsCancellationForItsWaitOrADay(int wait, int seconds)
    {
        var shutdown = new TransportShutdown(new StoppedTransport(), _clock, NullLogger.Instance);
        for (var round = 0; round < 2; round++)
        {
            var waiting = shutdown.WaitForCancellationAsync(new(), TimeSpan.FromSeconds(wait), default).AsTask();

            await _clock.AssertEndsAfterAsync(seconds, () => waiting.IsCompleted);

            Assert.False(await waiting);
        }
    }

    [Fact]
    public async Task LastSilo_WhoseStoreDoesNotAnswerARelease_StopsAfterTwoSeconds()
    {
        var store = new SharedLeaseStore(_clock) { LoadGate = new TaskCompletionSource().Task };
        using var grains = SiloServices.Create(Substitute.For<IGrainRuntime>(), _clock, store);
        using var services = new ServiceCollection().AddSingleton(grains).BuildServiceProvider();
        var (status, lifecycle) = (Substitute.For<ISiloStatusOracle>(), Substitute.For<ISiloLifecycle>());
        status.CurrentStatus.Returns(SiloStatus.ShuttingDown);
        var silo = new LocalSilo(services, status);
        silo.Participate(lifecycle);
        var lastToStop = lifecycle.ReceivedCalls().Select(static call => call.GetArguments())
            .Single(static arguments => arguments[1] is ServiceLifecycleStage.First).OfType<ILifecycleObserver>();
        var release = silo.TryReleaseAtStop(Some.Key, Some.Lease(1), hold: null);

        var stopping = lastToStop.Single().OnStop(default);

        await _clock.AssertEndsAfterAsync(2, () => stopping.IsCompletedSuccessfully);
        Assert.False(release!.IsCompleted);
    }

    private sealed class StoppedTransport : IStopsWithHost
    {
        public RunningWork Work { get; } = new();

        public bool IsShutDown => true;

        public bool CanRelease => false;
    }
}

using LockActors.Client;
using LockActors.TestKit;
using NSubstitute;

namespace LockActors.Grains.Tests;

/// <summary>A dynamic mock also intercepts the default interface methods that later releases have added.</summary>
public sealed class MockedServiceTests
{
    [Theory]
    [InlineData(RenewOutcome.Renewed)]
    [InlineData(RenewOutcome.Lost)]
    public async Task Resume_WithAMockWrittenForRelease06_IsARenewal(RenewOutcome outcome)
    {
        var (clock, service, ttl) = (new SimClock(), Substitute.For<ILockService>(), TimeSpan.FromSeconds(30));
        service.RenewAsync(Some.Key, Some.Lease(1), ttl, Arg.Any<CancellationToken>())
            .Returns(new RenewReply(outcome, ttl, clock.Now));
        using var client = new LockClient(service, time: clock);
        var saved = new SavedLock
        {
            Key = Some.Key,
            FencingToken = new(1),
            Mode = LockMode.Exclusive,
            Ttl = ttl,
            Secret = "",
        }.WithSecretOf(Some.Lease(1), hold: null);

        var handle = await client.TryResumeAsync(saved, new AcquireOptions { Wait = TimeSpan.Zero }).Soon();

        Assert.Equal(outcome == RenewOutcome.Renewed, handle is { IsHeld: true });
    }
}

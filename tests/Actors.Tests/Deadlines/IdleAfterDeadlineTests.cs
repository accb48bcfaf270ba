using LockActors.TestKit;

namespace LockActors.Actors.Tests;

/// <summary>When the actor of a free lock is evicted.</summary>
public sealed class IdleAfterDeadlineTests
{
    private readonly SimClock _clock = new();

    [Fact]
    public async Task Actor_EachTimeItsLockIsFree_IsEvictedIdleAfterItsLastRelease()
    {
        using var service = new LocalLockService(new() { IdleAfter = TimeSpan.FromSeconds(7) }, _clock);
        for (var round = 0; round < 2; round++)
        {
            await AcquireAndReleaseAsync();
            _clock.Advance(3);
            await AcquireAndReleaseAsync();

            await _clock.AssertEndsAfterAsync(7, () => service.ActorCount == 0);
        }

        async Task AcquireAndReleaseAsync()
        {
            var reply = await service.AcquireAsync(Some.Key, new() { Id = RequestId.New() });
            await service.ReleaseAsync(Some.Key, reply.Grant!.LeaseId);
        }
    }
}

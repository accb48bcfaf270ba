using LockActors.TestKit;

namespace LockActors.Actors.Tests;

public sealed class LongestWaitTests
{
    private const string Key = "stock/1";

    private readonly SimClock _clock = new();

    [Fact]
    public async Task Request_ThatClaimsToHaveWaitedForADay_DoesNotRaiseTheLongestWait()
    {
        using var table = new ActorTable(new(), NoLeaseStore.Instance, LockActor.Memory, _clock, new(_clock));
        var actor = table.Get(Key);
        await actor.AcquireAsync(Some.LockRequest(1), default);
        var day = TimeSpan.FromDays(1);
        var late = Some.LockRequest(2) with { Wait = 2 * day, WaitedFor = day };
        _ = actor.AcquireAsync(late, default).AsTask().Observed();

        _clock.Advance(2);

        Assert.Equal(5, actor.Ages().Waited.TotalSeconds);
    }
}

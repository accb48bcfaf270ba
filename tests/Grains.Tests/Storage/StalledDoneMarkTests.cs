using LockActors.Actors;
using LockActors.Actors.Monitoring;
using LockActors.TestKit;
using Microsoft.Extensions.Logging.Abstractions;

namespace LockActors.Grains.Tests;

/// <summary>A row's TTL counts from when a silo first sees its version. The write of a done mark creates a version, but
/// must not prolong the lease.</summary>
public sealed class StalledDoneMarkTests
{
    private static readonly TimeSpan Ttl = TimeSpan.FromSeconds(8);

    private readonly SimClock _clock = new();
    private readonly RowStorage _rows = new();

    /// <summary>The call of the storage times out after 3 s.</summary>
    [Theory]
    [InlineData(2)]
    [InlineData(6)]
    public async Task LetExpire_WhileTheStorageStalls_DoesNotProlongTheLease(int seconds)
    {
        var store = new GrainStorageLeaseStore(_rows, "test", new(), _clock, NullLogger.Instance, static () => false);
        using var table = new ActorTable(LockLimits.Default, store, Ttl, _clock, new ProcessMonitor(_clock));
        var actor = table.Get(Some.Key);
        var request = new LockRequest { Id = RequestId.New(), Ttl = Ttl };
        var lease = (await actor.AcquireAsync(request)).Grant!.LeaseId;
        var before = (await store.LoadAsync(Some.Key)).Lease!.Left;
        var stall = new TaskCompletionSource();
        _rows.BeforeWrite = () => stall.Task;

        Assert.Equal(LetExpireOutcome.Noted, await actor.LetExpireAsync(lease, request.Id, default));
        _clock.Advance(seconds);
        stall.SetResult();
        await Poll.UntilAsync(IsMarkedAsync, "the mark", TimeSpan.FromMinutes(1));

        Assert.Equal(before - TimeSpan.FromSeconds(seconds), (await store.LoadAsync(Some.Key)).Lease!.Left);

        async Task<bool> IsMarkedAsync() => (await store.LoadAsync(Some.Key)).Lease!.IsMarkedDone(request.Id);
    }
}

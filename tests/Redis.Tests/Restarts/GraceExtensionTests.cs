using LockActors.Actors;
using LockActors.TestKit;

namespace LockActors.Redis.Tests;

/// <summary>A process that is still restoring its leases extends the grace period for all processes.</summary>
public sealed class GraceExtensionTests : IAsyncLifetime
{
    private const string Restoring = "{lock:}:restoring";
    private static readonly TimeSpan LongGrace = TimeSpan.FromMinutes(5);

    private readonly SimClock _clock = new();
    private RedisRig _rig = null!;

    public async Task InitializeAsync() =>
        _rig = RedisServer.WhyMissing is null ? await RedisRig.StartWithForeignKeysAsync() : new() { Servers = [] };

    public Task DisposeAsync() => _rig.DisposeAsync().AsTask();

    /// <summary>No timer of the store runs, so no poll has seen the extension.</summary>
    [RedisFact]
    public async Task Acquire_AfterTheGracePeriod_IsUnavailableWhileAnotherProcessRestores()
    {
        var service = _rig.Service(Store(_clock));
        await service.ReleaseAsync(await service.TakeAsync("before"));
        await _rig.FlushAsync();
        Assert.Equal(LockOutcome.Unavailable, (await service.TryAsync("early")).Outcome);

        await _rig.Server.AskAsync($"SET {Restoring} 1 EX 3600");
        _clock.Pause(LongGrace);
        Assert.Contains("(GracePeriod)", (await service.TryAsync("late")).Cause, StringComparison.Ordinal);

        await _rig.Server.AskAsync($"DEL {Restoring}");
        _clock.Pause(TimeSpan.FromSeconds(3));
        await service.TakeAsync("after");
    }

    [RedisFact]
    public async Task Restore_ThatFails_ExtendsTheGracePeriodAndIsRepeated()
    {
        await _rig.Service(Store()).TakeAsync("held", LongGrace);
        await _rig.Server.AskAsync("ACL SETUSER default resetkeys ~{lock:}* ~*:app-*");

        await _rig.FlushAsync();

        await UntilExistsAsync(Restoring);
        await _rig.Server.AskAsync("ACL SETUSER default allkeys");
        await UntilExistsAsync("lock:held");
    }

    [RedisFact]
    public async Task Extension_MoreThan30SecondsAfterTheGracePeriod_IsNotWritten()
    {
        var runId = (await _rig.Server.AskAsync("GET {lock:}:server")).Split(' ')[0];
        var since = TimeProvider.System.GetUtcNow() - LongGrace - TimeSpan.FromSeconds(31);
        await (await _rig.PlainAsync()).StringSetAsync("{lock:}:server", $"{runId} {since.ToUnixTimeMilliseconds()}");
        var store = Store(_clock);

        using var extension = ((IHasGracePeriod)store).ExtendGracePeriod();

        await _rig.Service(store).TakeAsync("free");
        Assert.Equal("0", await _rig.Server.AskAsync($"EXISTS {Restoring}"));
    }

    private Task UntilExistsAsync(string key) => Poll.UntilAsync(
        async () => await _rig.Server.AskAsync($"EXISTS {key}") == "1", key, LockRequests.Patience / 2);

    private ILeaseStore Store(TimeProvider? time = null) => _rig.Store(
        static options => options with { YoungMasters = YoungMasters.Exclude, GracePeriod = LongGrace }, time: time);
}

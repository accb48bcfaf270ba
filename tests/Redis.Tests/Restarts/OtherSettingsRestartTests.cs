using LockActors.Actors;
using LockActors.TestKit;
using StackExchange.Redis;

namespace LockActors.Redis.Tests;

/// <summary>The restart marker and the other keys of a server, with <see cref="OtherSettings"/>. Database 0 keeps a
/// valid marker for the default prefix, which must not count.</summary>
public sealed class OtherSettingsRestartTests : OneRedisTestBase
{
    private const string Tag = $"{{{OtherSettings.KeyPrefix}}}";

    private static readonly TimeSpan LongGrace = TimeSpan.FromMinutes(5);

    private readonly SimClock _clock = new();

    [RedisFact]
    public async Task Flush_OfItsDatabase_StopsGrantsWhileAnotherProcessRestores()
    {
        var database = await ServeAtOnceAsync();
        var service = Service(_clock);
        await service.ReleaseAsync(await service.TakeAsync("before"));

        await Rig.WipeAsync(() => database.ExecuteAsync("FLUSHDB"));

        Assert.Contains("(GracePeriod)", (await service.TryAsync("early")).Cause, StringComparison.Ordinal);
        await database.StringSetAsync($"{Tag}:restoring", 1, TimeSpan.FromHours(1));
        _clock.Pause(LongGrace);
        Assert.Contains("(GracePeriod)", (await service.TryAsync("late")).Cause, StringComparison.Ordinal);
        await database.KeyDeleteAsync($"{Tag}:restoring");
        _clock.Pause(TimeSpan.FromSeconds(3));
        await service.TakeAsync("after");
    }

    [RedisFact]
    public async Task Flush_OfItsDatabase_IsNoticedByAHolderThatSendsNothing()
    {
        var database = await ServeAtOnceAsync();
        await Service().TakeAsync("held", LongGrace);

        await Rig.WipeAsync(() => database.ExecuteAsync("FLUSHDB"));

        await Poll.UntilAsync(
            () => database.KeyExistsAsync($"{OtherSettings.KeyPrefix}held"), "the lease", LockRequests.Patience);
    }

    [RedisFact]
    public async Task Flush_OfDatabaseZero_BeginsNoGracePeriod()
    {
        await ServeAtOnceAsync();
        var service = Service(_clock);
        await service.TakeAsync("before");

        await Rig.Server.AskAsync("FLUSHDB");

        await service.TakeAsync("after");
    }

    [RedisFact]
    public async Task Age_IsThatOfItsOwnDatabaseAndPrefix()
    {
        await using var rig = await StartRigAsync(new() { Durable = true });
        var (database, day) = (await rig.OtherDatabaseAsync(), TimeSpan.FromDays(1));
        var data = (IMayLoseData)rig.Store(OtherSettings.Apply, time: _clock);
        await database.StringSetAsync($"{Tag}:since", (TimeProvider.System.GetUtcNow() - day).ToUnixTimeMilliseconds());
        Assert.True(await data.ReadAgeAsync() >= day);

        await rig.WipeAsync(() => database.ExecuteAsync("FLUSHDB"));

        Assert.True(await data.ReadAgeAsync() < day);
    }

    private protected override Task<RedisRig> StartRigAsync() => StartRigAsync(new());

    private static async Task<RedisRig> StartRigAsync(RedisServerOptions options)
    {
        var rig = await RedisRig.StartAsync(options: options);
        rig.Foreign.Add(await ForeignKeys.SeedAsync(rig.Server, OtherSettings.KeyPrefix, OtherSettings.Database));
        return rig;
    }

    /// <summary>Copies the marker that says that the server has served locks for long.</summary>
    private async Task<IDatabase> ServeAtOnceAsync()
    {
        var database = await Rig.OtherDatabaseAsync();
        await database.StringSetAsync($"{Tag}:server", await Plain.StringGetAsync("{lock:}:server"));
        return database;
    }

    /// <param name="time">The store's clock. One that is paused never polls.</param>
    private LocalLockService Service(TimeProvider? time = null) => Rig.Service(Rig.Store(
        static options => OtherSettings.Apply(QuorumRig.Excluding(options)) with { GracePeriod = LongGrace },
        time: time));
}

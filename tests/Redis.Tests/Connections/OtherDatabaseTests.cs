using LockActors.Actors;
using LockActors.TestKit;

namespace LockActors.Redis.Tests;

/// <summary>Locks in a database other than 0, under a key prefix.</summary>
[Trait(TestLength.Name, TestLength.Medium)]
public sealed class OtherDatabaseTests : StoreListingSuite
{
    private RedisRig? _rig;

    private RedisRig Rig => _rig ?? throw new SkipException(RedisServer.WhyMissing);

    public override async Task InitializeAsync() =>
        _rig = RedisServer.WhyMissing is null ? await RedisRig.StartAsync() : null;

    public override async Task DisposeAsync()
    {
        await base.DisposeAsync();
        await (_rig?.DisposeAsync() ?? default);
    }

    [SkippableTheory]
    [InlineData(LockMode.Exclusive)]
    [InlineData(LockMode.Shared)]
    [InlineData(LockMode.Semaphore)]
    public async Task Acquire_InAnyMode_WritesOnlyToItsDatabaseAndPrefix(LockMode mode)
    {
        await Rig.Server.AskAsync("FLUSHALL");

        Assert.True((await Rig.Service(OpenStore()).AcquireAsync("k", LockRequests.In(mode))).IsGranted);

        var server = (await Rig.PlainAsync()).Multiplexer.GetServers()[0];
        var keys = await server.KeysAsync(OtherSettings.Database).ToListAsync();
        Assert.Equal(0, await server.DatabaseSizeAsync(0));
        Assert.NotEmpty(keys);
        Assert.All(keys, static key => Assert.Contains(OtherSettings.KeyPrefix, $"{key}", StringComparison.Ordinal));
    }

    protected override ILeaseStore OpenStore() => Rig.Store(OtherSettings.Apply);
}

using LockActors.Actors;
using LockActors.TestKit;
using LockActors.TestKit.Batches;

namespace LockActors.Redis.Tests;

public sealed class GrantBatchTests : GrantBatchSuite, IAsyncLifetime
{
    private RedisRig? _rig;

    private RedisRig Rig => _rig ?? throw new SkipException(RedisServer.WhyMissing);

    public async Task InitializeAsync() => _rig = RedisServer.WhyMissing is null ? await RedisRig.StartAsync() : null;

    public async Task DisposeAsync() => await (_rig?.DisposeAsync() ?? default);

    protected override Task<ILeaseStore> OpenAsync() => Task.FromResult(Rig.Store());
}

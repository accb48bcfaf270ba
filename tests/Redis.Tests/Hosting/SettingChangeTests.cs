using LockActors.Actors;
using LockActors.TestKit;

namespace LockActors.Redis.Tests;

/// <summary>Settings change under held locks on one Redis, or on one quorum.</summary>
public abstract class SettingChangeTests(int masters) : SettingChangeSuite
{
    private RedisRig? _rig;

    public override async Task InitializeAsync() =>
        _rig = RedisServer.WhyMissing is null ? await RedisRig.StartAsync(masters) : null;

    public override async Task DisposeAsync()
    {
        await base.DisposeAsync();
        await (_rig?.DisposeAsync() ?? default);
    }

    protected override ILeaseStore OpenStore()
    {
        Skip.If(_rig is null, RedisServer.WhyMissing);
        return _rig.Store();
    }

    public sealed class OnOneRedis() : SettingChangeTests(1);

    public sealed class OnAQuorum() : SettingChangeTests(3);
}

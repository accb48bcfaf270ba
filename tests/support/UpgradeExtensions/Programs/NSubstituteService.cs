using LockActors.Actors;
using LockActors.Client;
using NSubstitute;

namespace LockActors.UpgradeExtensions.Programs;

/// <summary>A client acquires and resumes locks over a substituted service.</summary>
internal sealed class NSubstituteService : IExtensionProgram
{
    public async Task RunAsync(StoredValues stored)
    {
        using var service = new LocalLockService();
        await using var real = new LockClient(service);
        var mock = Substitute.For<ILockService>();
        mock.AcquireAsync(default, default!)
            .Answers(call => service.AcquireAsync(call.Arg<LockKey>(), call.Arg<LockRequest>()!));
        mock.RenewAsync(default, default, default)
            .Answers(call => service.RenewAsync(call.Arg<LockKey>(), call.Arg<LeaseId>(), Hosts.Patience));
        mock.ReleaseAsync(default, default)
            .Answers(call => service.ReleaseAsync(call.Arg<LockKey>(), call.Arg<LeaseId>()));
        await using var client = new LockClient(mock);
        var saved = await (await real.AcquireAsync("a", new AcquireOptions { Ttl = Hosts.Patience })).SaveAsync();

        var resumed = await client.TryResumeAsync(saved);
        var acquired = await client.AcquireAsync("b");

        Assert.True(await resumed!.ReleaseAsync());
        Assert.True(await acquired.ReleaseAsync());
    }
}

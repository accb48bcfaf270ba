using LockActors.Contracts;
using LockActors.TestKit;
using Microsoft.Extensions.DependencyInjection;
using Orleans.Configuration;

namespace LockActors.Grains.Tests;

/// <summary>An application that implements <see cref="ILockGrain"/> itself, as a stub for its tests.</summary>
[Trait(TestLength.Name, TestLength.Medium)]
public sealed class OwnLockGrainTests
{
    [Fact]
    public async Task Stub_ThatIsTheOnlyLockGrain_IsCalledAsInRelease05()
    {
        await using var cluster = await ApplicationCluster.StartAsync(
            [false],
            static silo => silo.Services.PostConfigure<GrainTypeOptions>(static types =>
            {
                types.Classes.RemoveWhere(static type => type.Assembly == typeof(LockGrainOptions).Assembly);
                types.AddClass(typeof(StubGrain));
            }));
        var ofSilo = cluster.Silos[0].ServiceProvider.GetRequiredService<IGrainFactory>();

        foreach (var grains in new[] { cluster.Client, ofSilo })
        {
            Assert.Null(await grains.GetGrain<ILockGrain>("k").TryAcquireAsync());
            Assert.Equal([42], await grains.GetGrain<ILockGrain>("k").ActivityAsync());
        }
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Stub_BesideThePackagesLockGrain_IsIgnoredAsInRelease06(bool hostsLocks)
    {
        await using var cluster = await ApplicationCluster.StartAsync(
            [hostsLocks],
            static silo => silo.Configure<GrainTypeOptions>(static types => types.AddClass(typeof(StubGrain))));

        Assert.Equal("lock/k", cluster.Client.GetGrain<ILockGrain>("k").GetGrainId().ToString());
    }

    /// <summary>Private, so that only the silos of these tests have it.</summary>
    private sealed class StubGrain : Grain, ILockGrain
    {
        public ValueTask<AcquireResult> AcquireAsync(AcquireCall call) =>
            new(new AcquireResult { Outcome = LockOutcome.Busy });

        public ValueTask<byte[]> ActivityAsync() => new([42]);

        public ValueTask<RenewResult> ConfirmAsync(Guid leaseId) => default;

        public ValueTask<RenewResult> RenewAsync(Guid leaseId, TimeSpan ttl) => default;

        public ValueTask<ReleaseResult> ReleaseAsync(Guid leaseId, Guid? requestId) => default;

        public ValueTask<CancelOutcome> CancelAsync(Guid requestId) => default;

        public ValueTask<RevokeOutcome> RevokeAsync(long? token, string? by, string? reason) => default;

        public ValueTask<LockView?> DescribeAsync() => default;
    }
}

using LockActors.Contracts;
using Microsoft.Extensions.DependencyInjection;

namespace LockActors.Grains.Tests;

/// <summary>Callers without a TTL, in a cluster that does not allow the default of 30 s.</summary>
public sealed class DefaultTtlTests
{
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(20);

    [Fact]
    public async Task Acquire_OnASiloOrAClient_GetsTheLongestAllowedTtl()
    {
        await using var cluster = await ApplicationCluster.StartAsync([true], static silo =>
            silo.Configure<LockGrainOptions>(static options => options.Limits = new() { MaxTtl = Limit }));
        var onSilo = cluster.Silos[0].ServiceProvider.GetRequiredService<IGrainFactory>();

        foreach (var grain in new[] { onSilo.GetGrain<ILockGrain>("a"), cluster.Client.GetGrain<ILockGrain>("b") })
        {
            await using var handle = await grain.AcquireAsync();

            Assert.Equal(Limit, (await grain.DescribeAsync())!.Holder!.Ttl);
        }

        Assert.DoesNotContain(cluster.Warnings.All, static line => line.Contains("ttlMs", StringComparison.Ordinal));
    }
}

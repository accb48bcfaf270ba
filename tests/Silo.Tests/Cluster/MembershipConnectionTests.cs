using LockActors.Silo.Cluster;
using LockActors.Silo.Settings;
using LockActors.TestKit;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Options;
using Orleans.Clustering.Redis;
using StackExchange.Redis;

namespace LockActors.Silo.Tests;

/// <summary>The connection to the membership table is given up as soon as those to leases are when it falls
/// silent.</summary>
[Trait(TestLength.Name, TestLength.Medium)]
public sealed class MembershipConnectionTests
{
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(1);

    [Theory]
    [InlineData("redis:6379", 999)]
    [InlineData("redis:6379,asyncTimeout=7000", 7_000)]
    public void Connection_ThatFallsSilent_IsGivenUpAfterFourTimesTheLimit(string redis, int limit)
    {
        using var host = Compose(redis);

        var options = host.Services.GetRequiredService<IOptions<RedisClusteringOptions>>().Value.ConfigurationOptions;

        Assert.Equal(limit, options!.AsyncTimeout);
    }

    /// <summary>With a third of the usual limit, so that the test need not wait for long.</summary>
    [RedisFact]
    public async Task Table_WhoseConnectionFellSilent_AnswersAgain()
    {
        await using var server = await RedisServer.StartAsync();
        await using var path = RedisPath.To(server);
        using var host = Compose($"{path.EndPoint},asyncTimeout=300");
        var table = host.Services.GetRequiredService<IMembershipTable>();

        // On a busy machine an answer may take longer than the limit here, too.
        await Poll.UntilAsync(
            () => AnswersAsync(() => table.InitializeMembershipTableAsync(true, CancellationToken.None)),
            "the table is made",
            Patience);

        path.DropOpenConnections();
        await Poll.UntilAsync(
            () => AnswersAsync(() => table.ReadAllAsync(CancellationToken.None)), "the table answers", Patience);
    }

    [RedisFact]
    public async Task Connection_WhoseAddressLeadsToAnotherServer_LeavesTheOldMaster()
    {
        await using var redis = await ReplicatedRedis.StartAsync();
        await using var address = RedisPath.To(redis.Master);
        using var host = Compose($"{address.EndPoint},{PatientRedis.Words}");
        var options = host.Services.GetRequiredService<IOptions<RedisClusteringOptions>>().Value;
        await using var connection = (await options.CreateMultiplexer(options)).Multiplexer;

        await redis.SwitchOverAsync();
        address.LeadTo(redis.Master);

        await Poll.UntilAsync(
            () => AnswersAsync(() => connection.GetDatabase().StringSetAsync("row", "")), "a write", Patience / 2);
    }

    private static async Task<bool> AnswersAsync(Func<Task> ask)
    {
        try
        {
            await ask();
            return true;
        }
        catch (Exception error) when (error is TimeoutException or RedisException or RedisClusteringException)
        {
            return false;
        }
    }

    private static IHost Compose(string redis)
    {
        var builder = Host.CreateEmptyApplicationBuilder(new HostApplicationBuilderSettings());
        builder.UseOrleans(
            silo => silo.UseCluster(new SiloSettings { Clustering = ClusteringKind.Redis, Redis = redis }));
        return builder.Build();
    }
}

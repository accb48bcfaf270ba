using LockActors.Actors;
using LockActors.Silo.Hosting;
using LockActors.Silo.Settings;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace LockActors.Silo.Tests.Hosting;

/// <summary>A server whose start fails.</summary>
public sealed class StartupFailureTests
{
    private const int MostStarts = 10;

    [Theory]
    [InlineData(1, 1)]
    [InlineData(3, 3)]
    [InlineData(int.MaxValue, MostStarts)]
    public async Task Run_WhenAStartFails_StartsAgainAsItIsTold(int wanted, int expected)
    {
        var starts = 0;
        var settings = new ServerSettings { Http = new HttpSettings { Port = 0 } };

        var failure = await Assert.ThrowsAsync<ServerHostException>(() => ServerHost.StartAsync(
            settings,
            () =>
            {
                starts++;
                return ServerHost.Build(settings, static builder =>
                {
                    builder.Services.AddSingleton<ILockService>(new LocalLockService());
                    builder.Services.AddSingleton<IHostedService, Failing>();
                });
            },
            _ => starts < wanted));

        Assert.Equal(ServerHostException.UnavailableExitCode, failure.ExitCode);
        Assert.Equal(expected, starts);
    }

    /// <summary>Nothing listens on port 1.</summary>
    [Fact]
    public async Task Start_WithoutTheRedisOfTheMembershipTable_NamesSettingAndAddress()
    {
        var cluster = new SiloSettings
        {
            Clustering = ClusteringKind.Redis,
            Redis = "127.0.0.1:1,password=hush,connectRetry=0,connectTimeout=100",
            MayMovePorts = true,
        };

        var failure = await Assert.ThrowsAsync<ServerHostException>(() => RunningSilo.StartAsync(cluster));

        Assert.Equal(
            "Silo:Redis (--cluster-redis) names 127.0.0.1:1, which cannot store the membership table: it does not "
            + "answer.",
            failure.Message);
        Assert.Equal(ServerHostException.UnavailableExitCode, failure.ExitCode);
    }

    private sealed class Failing : IHostedService
    {
        public Task StartAsync(CancellationToken cancellationToken) =>
            throw new InvalidOperationException("it cannot start");

        public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;
    }
}

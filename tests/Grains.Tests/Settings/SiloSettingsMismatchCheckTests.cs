using LockActors.TestKit;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Orleans.TestingHost;

namespace LockActors.Grains.Tests;

/// <summary>A silo that joins a cluster with other settings than its members have.</summary>
public sealed class SiloSettingsMismatchCheckTests
{
    [Fact]
    public async Task Start_WithAnotherStoreAndLimit_WarnsOfEachWithBothValues()
    {
        var builder = PatientCluster.Builder(1);
        builder.AddSiloBuilderConfigurator<Silo>();
        await using var cluster = builder.Build();
        await cluster.DeployAsync();

        await cluster.StartAdditionalSiloAsync();

        await Poll.UntilAsync(() => Differences(cluster).Length >= 4, "the warnings", TimeSpan.FromMinutes(1));
        Assert.Collection(
            Differences(cluster),
            static line => Assert.StartsWith("Limits.MaxTtl is 00:10:00 on this silo, but 00:01:00 on silo ", line),
            static line => Assert.StartsWith("Store is memory on this silo, but a store of the application", line),
            static line => Assert.StartsWith("Limits.MaxTtl is 00:01:00 on this silo, but 00:10:00 on silo ", line),
            static line => Assert.StartsWith("Store is a store of the application on this silo, but memory", line));
        await cluster.StopAllSilosAsync();
    }

    private static string[] Differences(TestCluster cluster) =>
    [
        .. cluster.Silos
            .SelectMany(silo => cluster.GetSiloServiceProvider(silo.SiloAddress).GetRequiredService<LogLines>().All)
            .Where(static line => line.Contains(" on this silo, but ", StringComparison.Ordinal)),
    ];

    private sealed class Silo : ISiloConfigurator
    {
        public void Configure(ISiloBuilder siloBuilder)
        {
            var warnings = new LogLines(LogLevel.Warning);
            siloBuilder.Services.AddSingleton(warnings).AddLogging(logging => logging.AddProvider(warnings));
            siloBuilder.AddLockGrains(options =>
            {
                if (siloBuilder.Configuration["Orleans:Name"] != "Primary")
                {
                    options.Limits = LockLimits.Default with { MaxTtl = TimeSpan.FromMinutes(1) };
                    options.Store = new SharedLeaseStore(new SimClock());
                }
            });
        }
    }
}

using LockActors.TestKit;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Orleans.Configuration;

namespace LockActors.Grains.Tests;

public sealed class GrainDirectoryWarningTests
{
    /// <summary>Orleans subtracts three probes of up to 20 s.</summary>
    [Theory]
    [InlineData(true, 80, 1)]
    [InlineData(true, 79, 0)]
    [InlineData(false, 80, 0)]
    public void Validate_WarnsOnlyIfARangeLeaseCanOutlastALease(bool isDistributed, int seconds, int expected)
    {
        var warnings = new LogLines(LogLevel.Warning);
        var builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Logging.AddProvider(warnings);
        builder.UseOrleans(silo =>
        {
            silo.UseLocalhostClustering()
                .Configure<GrainDirectoryOptions>(options => options.RangeLeaseDuration = TimeSpan.FromSeconds(seconds))
                .AddLockGrains(static options => options.Store = new SharedLeaseStore(TimeProvider.System));
            if (isDistributed)
            {
                silo.AddDistributedGrainDirectory();
            }
        });
        using var host = builder.Build();

        host.Services.GetServices<IConfigurationValidator>().OfType<CrashDetectionWarning>().Single()
            .ValidateConfiguration();

        Assert.Equal(expected, warnings.All.Count(static line => line.Contains("RangeLeaseDuration")));
    }
}

using System.Diagnostics.Metrics;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.Metrics.Testing;

namespace LockActors.UpgradeExtensions.Programs;

/// <summary>A collector for the meter that a host's factory returns gets that host's measurements.</summary>
internal sealed class MetricsHostMeter : IExtensionProgram
{
    public async Task RunAsync(StoredValues stored)
    {
        await using var host = LocalHost.Create();
        var meter = host.GetRequiredService<IMeterFactory>().Create("LockActors");
        using var grants = new MetricCollector<long>(meter, "lockactors.grants");

        await LockCycle.RunAsync(host);

        Assert.Single(grants.GetMeasurementSnapshot());
    }
}

using System.Diagnostics.Metrics;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.Metrics.Testing;
using OpenTelemetry;
using OpenTelemetry.Metrics;

namespace LockActors.UpgradeExtensions.Programs;

/// <summary>A collector for the meter that a host's factory returns gets that host's measurements, also beside an
/// exporter.</summary>
internal sealed class MetricsHostMeter : IExtensionProgram
{
    public async Task RunAsync(StoredValues stored)
    {
        await CollectAsync();
        using var provider = Sdk.CreateMeterProviderBuilder()
            .AddMeter("LockActors").AddInMemoryExporter(new List<Metric>()).Build();
        await CollectAsync();
    }

    private static async Task CollectAsync()
    {
        await using var host = LocalHost.Create();
        var meter = host.GetRequiredService<IMeterFactory>().Create("LockActors");
        using var grants = new MetricCollector<long>(meter, "lockactors.grants");

        await LockCycle.RunAsync(host);

        Assert.Single(grants.GetMeasurementSnapshot());
    }
}

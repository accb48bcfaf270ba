using System.Diagnostics.Metrics;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.Metrics.Testing;
using OpenTelemetry;
using OpenTelemetry.Metrics;

namespace LockActors.UpgradeExtensions.Programs;

/// <summary>A collector for a host's meter factory gets only that host's measurements, also beside an exporter.
/// </summary>
internal sealed class MetricsHostScope : IExtensionProgram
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
        await using var other = LocalHost.Create();
        var meters = host.GetRequiredService<IMeterFactory>();
        using var grants = new MetricCollector<long>(meters, "LockActors", "lockactors.grants");
        using var acquires = new MetricCollector<double>(meters, "LockActors", "lockactors.acquire.duration");
        using var held = new MetricCollector<int>(meters, "LockActors", "lockactors.leases.held");

        await LockCycle.RunAsync(host);
        await LockCycle.RunAsync(host);
        await LockCycle.RunAsync(other);
        held.RecordObservableInstruments();

        Assert.Equal(2, grants.GetMeasurementSnapshot().Count);
        Assert.Equal(2, acquires.GetMeasurementSnapshot().Count);
        Assert.Single(held.GetMeasurementSnapshot());
    }
}

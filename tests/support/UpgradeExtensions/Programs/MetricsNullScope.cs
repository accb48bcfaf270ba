using Microsoft.Extensions.Diagnostics.Metrics.Testing;

namespace LockActors.UpgradeExtensions.Programs;

/// <summary>A collector without a scope gets the measurements of every host.</summary>
internal sealed class MetricsNullScope : IExtensionProgram
{
    public async Task RunAsync(StoredValues stored)
    {
        await using var host = LocalHost.Create();
        await using var other = LocalHost.Create();
        using var grants = new MetricCollector<long>(null, "LockActors", "lockactors.grants");
        using var acquires = new MetricCollector<double>(null, "LockActors", "lockactors.acquire.duration");
        using var held = new MetricCollector<int>(null, "LockActors", "lockactors.leases.held");

        await LockCycle.RunAsync(host);
        await LockCycle.RunAsync(host);
        await LockCycle.RunAsync(other);
        held.RecordObservableInstruments();

        Assert.Equal(3, grants.GetMeasurementSnapshot().Count);
        Assert.Equal(3, acquires.GetMeasurementSnapshot().Count);
        Assert.Single(held.GetMeasurementSnapshot());
    }
}

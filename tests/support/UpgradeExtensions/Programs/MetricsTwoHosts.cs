using OpenTelemetry;
using OpenTelemetry.Metrics;

namespace LockActors.UpgradeExtensions.Programs;

/// <summary>Two hosts share a provider, which counts each grant once, also after one host is disposed of.</summary>
internal sealed class MetricsTwoHosts : IExtensionProgram
{
    public async Task RunAsync(StoredValues stored)
    {
        List<Metric> exported = [];
        using var provider = Sdk.CreateMeterProviderBuilder()
            .AddMeter("LockActors").AddInMemoryExporter(exported).Build();
        await using var staying = LocalHost.Create();
        await LockCycle.RunAsync(staying);
        await using (var leaving = LocalHost.Create())
        {
            await LockCycle.RunAsync(leaving);
        }

        provider.ForceFlush();
        exported.Clear();
        await LockCycle.RunAsync(staying);
        provider.ForceFlush();

        Assert.Equal(3, PointOf(exported, "lockactors.grants").GetSumLong());
        Assert.Equal(3, PointOf(exported, "lockactors.acquire.duration").GetHistogramCount());
        Assert.Equal(0, PointOf(exported, "lockactors.kept").GetGaugeLastValueLong());
    }

    private static MetricPoint PointOf(List<Metric> exported, string name)
    {
        var metric = exported.SingleOrDefault(metric => metric.Name == name);
        Assert.True(metric is not null, $"{name} is not exported.");
        var points = metric.GetMetricPoints().GetEnumerator();
        Assert.True(points.MoveNext());
        return points.Current;
    }
}

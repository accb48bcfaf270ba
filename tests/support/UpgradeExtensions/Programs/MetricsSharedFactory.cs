using System.Diagnostics.Metrics;
using Microsoft.Extensions.DependencyInjection;
using OpenTelemetry;
using OpenTelemetry.Metrics;

namespace LockActors.UpgradeExtensions.Programs;

/// <summary>Two hosts share a meter factory and a provider, which counts each grant once, also after one host is
/// disposed of.</summary>
internal sealed class MetricsSharedFactory : IExtensionProgram
{
    public async Task RunAsync(StoredValues stored)
    {
        List<Metric> exported = [];
        using var provider = Sdk.CreateMeterProviderBuilder()
            .AddMeter("LockActors").AddInMemoryExporter(exported).Build();
        await using var process = new ServiceCollection().AddMetrics().BuildServiceProvider();
        var meters = process.GetRequiredService<IMeterFactory>();
        await using var staying = LocalHost.Create(meters);
        await LockCycle.RunAsync(staying);
        await using (var leaving = LocalHost.Create(meters))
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

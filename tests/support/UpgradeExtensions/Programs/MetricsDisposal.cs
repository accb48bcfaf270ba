using System.Collections.Concurrent;
using System.Diagnostics.Metrics;

namespace LockActors.UpgradeExtensions.Programs;

/// <summary>A host's instruments end with it, also beside a listener for the whole process.</summary>
internal sealed class MetricsDisposal : IExtensionProgram
{
    public async Task RunAsync(StoredValues stored)
    {
        ConcurrentBag<Instrument> published = [];
        using var listener = new MeterListener();
        listener.InstrumentPublished = (instrument, _) =>
        {
            published.Add(instrument);
            listener.EnableMeasurementEvents(instrument);
        };
        listener.Start();
        published.Clear();

        await using (var host = LocalHost.Create())
        {
            await LockCycle.RunAsync(host);
        }

        Assert.False(published.Any(one => one is { Enabled: true, Meter.Scope: not null }), "A meter is left.");
    }
}

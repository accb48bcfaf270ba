using System.Collections.Concurrent;
using System.Diagnostics.Metrics;
using System.Runtime.CompilerServices;

namespace LockActors;

/// <summary>Creates the LockActors instruments of one host, or of the code that runs without a host.</summary>
/// <remarks>Each instrument exists in the scope of the host's <see cref="IMeterFactory"/>, and once for the process,
/// without a scope. A measurement goes to the first if that has a listener, and otherwise to the second. So a listener
/// may choose either scope, and one that listens to both counts nothing twice.</remarks>
internal sealed class LockMeter
{
    private static readonly Meter Unscoped = new(LockActorsTelemetry.MeterName);
    private static readonly ConditionalWeakTable<Meter, LockMeter> ByMeter = [];
    private static readonly ConcurrentDictionary<string, Lazy<Instrument>> UnscopedGauges = new();

    private readonly IMeterFactory? _host;
    private readonly Meter? _scoped;
    private readonly ConcurrentDictionary<IDisposable, string> _gauges = new();
    private volatile bool _isDisposed;

    private LockMeter(IMeterFactory? host, Meter meter)
    {
        _host = host;
        _scoped = host is null ? null : meter;
    }

    /// <summary>Returns the meter of a host, or else that of the process.</summary>
    public static LockMeter Of(IMeterFactory? host) =>
        ByMeter.GetValue(host?.Create(LockActorsTelemetry.MeterName) ?? Unscoped, meter => new(host, meter));

    public LockCounter<T> CreateCounter<T>(string name, string unit, string description)
        where T : struct
    {
        var unscoped = Unscoped.CreateCounter<T>(name, unit, description);
        return new(_scoped?.CreateCounter<T>(name, unit, description) ?? unscoped, unscoped);
    }

    public LockHistogram CreateHistogram(string name, string unit, string description, InstrumentAdvice<double> advice)
    {
        var unscoped = Unscoped.CreateHistogram(name, unit, description, advice: advice);
        var scoped = _scoped?.CreateHistogram(name, unit, description, advice: advice);
        return new(scoped ?? unscoped, unscoped);
    }

    public IDisposable CreateObservableGauge<T>(string name, Func<T> measure, string unit, string description)
        where T : struct => CreateObservableGauge<T>(name, () => [new(measure())], unit, description);

    /// <summary>Creates a gauge that reports until it or its host is disposed of.</summary>
    public IDisposable CreateObservableGauge<T>(
        string name, Func<IEnumerable<Measurement<T>>> measure, string unit, string description)
        where T : struct
    {
        var gauge = new Gauge<T>(this, measure);
        _ = UnscopedGauge<T>(name, unit, description);
        gauge.Scoped = _scoped?.CreateObservableGauge(name, gauge.Measure, unit, description);
        _gauges[gauge] = name;
        return gauge;
    }

    private static Instrument UnscopedGauge<T>(string name, string unit, string description)
        where T : struct => UnscopedGauges.GetOrAdd(
            name,
            _ => new(() => Unscoped.CreateObservableGauge(name, () => MeasureUnscoped<T>(name), unit, description)))
            .Value;

    /// <summary>Returns one value for each set of tags, because several hosts report the same process-wide values.
    /// </summary>
    private static IEnumerable<Measurement<T>> MeasureUnscoped<T>(string name)
        where T : struct => ByMeter.SelectMany(static meter => meter.Value._gauges)
            .Where(entry => entry.Value == name)
            .Select(static entry => (Gauge<T>)entry.Key)
            .Where(static gauge => gauge.Scoped is not { Enabled: true })
            .SelectMany(static gauge => gauge.Measure())
            .DistinctBy(static measurement => string.Join(',', measurement.Tags.ToArray()));

    /// <summary>Whether the host is disposed of. Its factory shows that only by refusing to create a meter.</summary>
    private bool IsHostDisposed()
    {
        try
        {
            if (!_isDisposed)
            {
                _host?.Create(LockActorsTelemetry.MeterName);
            }
        }
        catch (ObjectDisposedException)
        {
            _isDisposed = true;
        }

        return _isDisposed;
    }

    private sealed class Gauge<T>(LockMeter meter, Func<IEnumerable<Measurement<T>>> measure) : IDisposable
        where T : struct
    {
        public Instrument? Scoped { get; set; }

        public IEnumerable<Measurement<T>> Measure() =>
            meter._gauges.ContainsKey(this) && !meter.IsHostDisposed() ? measure() : [];

        public void Dispose() => meter._gauges.TryRemove(this, out _);
    }
}

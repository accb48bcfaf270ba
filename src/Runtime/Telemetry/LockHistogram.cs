using System.Diagnostics;
using System.Diagnostics.Metrics;

namespace LockActors;

/// <summary>A histogram of a <see cref="LockMeter"/>, which records in the scope that has a listener.</summary>
internal readonly struct LockHistogram(Histogram<double> scoped, Histogram<double> unscoped)
{
    public bool Enabled => Current.Enabled;

    private Histogram<double> Current => scoped.Enabled ? scoped : unscoped;

    public void Record(double value, params ReadOnlySpan<KeyValuePair<string, object?>> tags) =>
        Current.Record(value, tags);

    public void Record(double value, in TagList tags) => Current.Record(value, tags);
}

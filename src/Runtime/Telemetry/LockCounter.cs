using System.Diagnostics;
using System.Diagnostics.Metrics;

namespace LockActors;

/// <summary>A counter of a <see cref="LockMeter"/>, which records in the scope that has a listener.</summary>
internal readonly struct LockCounter<T>(Counter<T> scoped, Counter<T> unscoped)
    where T : struct
{
    public bool Enabled => Current.Enabled;

    private Counter<T> Current => scoped.Enabled ? scoped : unscoped;

    public void Add(T delta, params ReadOnlySpan<KeyValuePair<string, object?>> tags) => Current.Add(delta, tags);

    public void Add(T delta, in TagList tags) => Current.Add(delta, tags);
}

using System.Buffers;
using System.Diagnostics.CodeAnalysis;

namespace LockActors.Simulation;

/// <summary>What an activation takes along to another silo.</summary>
internal sealed class Luggage : IDehydrationContext, IRehydrationContext
{
    private readonly Dictionary<string, object?> _entries = [];

    public IEnumerable<string> Keys => _entries.Keys;

    public void AddBytes(string key, ReadOnlySpan<byte> value) => _entries.Add(key, value.ToArray());

    public void AddBytes<T>(string key, Action<T, IBufferWriter<byte>> valueWriter, T value) =>
        throw new NotSupportedException();

    public bool TryAddValue<T>(string key, T? value) => _entries.TryAdd(key, value);

    public bool TryGetBytes(string key, out ReadOnlySequence<byte> value)
    {
        var found = _entries.TryGetValue(key, out var entry);
        value = found ? new ReadOnlySequence<byte>((byte[])entry!) : default;
        return found;
    }

    public bool TryGetValue<T>(string key, [NotNullWhen(true)] out T? value)
    {
        value = (T?)_entries.GetValueOrDefault(key);
        return value is not null;
    }
}

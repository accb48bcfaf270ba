using System.Runtime.InteropServices;

namespace LockActors.Monitoring;

/// <summary>Sums the waiting caused and the time held for each <see cref="HolderGroup"/>. When there are too many
/// groups, the minor ones become <see cref="HolderGroup.Other"/>. Not thread-safe.</summary>
internal sealed class HolderTotals
{
    private const int Capacity = 32;
    private const int Kept = 8;
    private const int BytesPerGroup = 96;

    private readonly Dictionary<string, (TimeSpan Caused, TimeSpan Held)> _groups = new(StringComparer.Ordinal);

    /// <summary>An upper estimate of the memory of the groups, after <see cref="Compact"/>.</summary>
    public int Bytes => _groups.Keys.Sum(static name => BytesPerGroup + (sizeof(char) * name.Length));

    public void Add(ReadOnlySpan<char> group, TimeSpan caused, TimeSpan held)
    {
        ref var sum = ref CollectionsMarshal.GetValueRefOrAddDefault(
            _groups.GetAlternateLookup<ReadOnlySpan<char>>(), group, out _);
        sum = (sum.Caused + caused, sum.Held + held);
        if (_groups.Count > Capacity)
        {
            Keep(Capacity / 2);
        }
    }

    public void Add(HolderTotals other)
    {
        foreach (var (group, sum) in other._groups)
        {
            Add(group, sum.Caused, sum.Held);
        }
    }

    public void Compact()
    {
        Keep(Kept);
        _groups.TrimExcess();
    }

    public HolderContention[] Summarize()
    {
        Keep(Kept);
        var total = Math.Max(1.0, _groups.Values.Sum(static sum => sum.Caused.Ticks));
        return
        [
            .. _groups.OrderByDescending(static each => each.Value).Select(each => new HolderContention(
                each.Key, Math.Round(each.Value.Caused.Ticks / total, 4), each.Value.Caused, each.Value.Held)),
        ];
    }

    private void Keep(int count)
    {
        if (_groups.Count <= count)
        {
            return;
        }

        var minor = _groups.Where(static each => each.Key != HolderGroup.Other)
            .OrderByDescending(static each => each.Value).Skip(count).ToList();
        minor.ForEach(each => _groups.Remove(each.Key));
        minor.ForEach(each => Add(HolderGroup.Other, each.Value.Caused, each.Value.Held));
    }
}

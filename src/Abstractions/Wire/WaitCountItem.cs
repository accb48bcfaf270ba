using System.ComponentModel;
using System.Text.Json.Serialization;
using LockActors.Monitoring;

namespace LockActors.Wire;

/// <summary>A number of waits of about the same length, in the body of <c>POST /v1/locks/{key}/waits</c>.</summary>
[JsonUnmappedMemberHandling(JsonUnmappedMemberHandling.Disallow)]
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class WaitCountItem
{
    internal const long MaxWaitMs = 86_400_000;

    private const int MaxItems = 64;

    /// <summary>The length of each wait, from 0 to 86,400,000. Required.</summary>
    public long? WaitMs { get; init; }

    /// <summary>The number of waits, from 0 to 10,000,000. Required.</summary>
    public long? Count { get; init; }

    /// <summary>Converts a histogram, and joins neighbouring buckets if it has too many.</summary>
    internal static WaitCountItem[]? Of(DurationSummary waits) => waits.Buckets.Count == 0
        ? null
        : [.. waits.Buckets.Chunk((waits.Buckets.Count + MaxItems - 1) / MaxItems).Select(Join)];

    /// <returns>The invalid field, or null if the list is valid.</returns>
    internal static LimitViolation? Check(string field, IReadOnlyList<WaitCountItem>? items) =>
        WireLimits.CheckList(field, items, MaxItems, static item =>
            WireLimits.Check("waitMs", item.WaitMs, MaxWaitMs)
            ?? WireLimits.Check("count", item.Count, WaitsBody.MaxCount));

    /// <summary>Converts a valid list to a histogram.</summary>
    internal static DurationSummary Read(IReadOnlyList<WaitCountItem>? items)
    {
        var waits = new DurationHistogram();
        foreach (var item in (items ?? []).Where(static item => item.Count > 0))
        {
            waits.Add(WireDurations.Read(item.WaitMs), item.Count!.Value);
        }

        return waits.Summarize();
    }

    /// <summary>The least total wait, in ms, that these valid buckets can stand for. A client may have rounded each
    /// length up to twice its value, plus a millisecond.</summary>
    /// <param name="skipped">How many of the longest waits to leave out.</param>
    internal static long LeastTotalMs(IReadOnlyList<WaitCountItem>? items, long skipped = 0)
    {
        long total = 0;
        foreach (var item in (items ?? []).OrderByDescending(static item => item.WaitMs))
        {
            var count = item.Count!.Value;
            total += Math.Max(0, item.WaitMs!.Value - 1) * Math.Max(0, count - skipped);
            skipped = Math.Max(0, skipped - count);
        }

        return total / 2;
    }

    private static WaitCountItem Join(DurationBucket[] buckets)
    {
        var count = buckets.Sum(static each => each.Count);
        var mean = buckets.Sum(static each => (each.From + each.To).TotalMilliseconds / 2 * each.Count) / count;
        return new()
        {
            WaitMs = Math.Min((long)Math.Round(mean), MaxWaitMs),
            Count = Math.Min(count, WaitsBody.MaxCount),
        };
    }
}

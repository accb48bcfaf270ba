using System.Diagnostics;
using LockActors.Actors.Monitoring;
using LockActors.Engine;
using LockActors.Monitoring;

namespace LockActors.Bench.Micro;

/// <summary>What the contention history costs: the time to record a pair, and the memory of a full day.</summary>
internal static class HistoryBench
{
    private const string Letters = "abcdefghijklmnopqrstuvwxyz";

    private static readonly TimeSpan Period = TimeSpan.FromHours(26);

    public static Task RunAsync(int pairs)
    {
        var random = new Random(1);
        for (var round = 0; round < 2; round++)
        {
            Measure("orders/N by order/N", pairs, static at => ($"orders/{at}", $"order/{at}"));
        }

        Measure("unrelated keys and names", pairs, _ => (Text(16), Text(16)));
        Measure("the same, of the greatest length", pairs, _ => (LongestKey(), Text(HolderName.MaxLength)));
        Measure("30 families, unrelated names", pairs, at => ($"{new string('k', 1 + (at % 30))}/{at}", Text(64)));
        return Task.CompletedTask;

        string Text(int length) => random.GetString(Letters, length);

        // A longer first segment would be a wildcard, and all keys would share one family.
        string LongestKey() => $"{Text(KeyFamily.MaxLength - 2)}/{Text(LockKey.MaxLength - KeyFamily.MaxLength + 1)}";
    }

    /// <summary>Holds take from 1 ms to a minute, and every eleventh is an incident.</summary>
    private static void Measure(string name, int pairs, Func<int, (string Key, string Holder)> next)
    {
        var before = GC.GetTotalMemory(forceFullCollection: true);
        var history = new ContentionHistory();
        var recording = new Stopwatch();
        for (var i = 0; i < pairs; i++)
        {
            var (text, holder) = next(i);
            var key = LockKey.Parse(text);
            var now = new Moment(default, (long)(Period.TotalMicroseconds * i / pairs));
            var fact = new Fact { Holder = holder, Lasted = TimeSpan.FromMilliseconds(1 << (i % 17)) };
            recording.Start();
            history.Count(key, fact with { Kind = LockEventKind.Granted }, now);
            history.Count(key, fact with { Kind = LockEventKind.Released }, now);
            recording.Stop();
            if (i % 11 == 0)
            {
                history.Add(key, new() { Key = text, Holder = holder, Waiters = 1, TraceId = $"{i:x32}" }, now);
            }
        }

        var bytes = GC.GetTotalMemory(forceFullCollection: true) - before;
        GC.KeepAlive(history);
        Console.WriteLine($"{name}: {recording.Elapsed.TotalMicroseconds / pairs:0.0} µs a pair, {bytes / 1e6:0.0} MB");
    }
}

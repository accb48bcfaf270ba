using System.Collections.Concurrent;

namespace Shop;

/// <summary>What happened in all hosts of this process.</summary>
public static class Counts
{
    private static readonly ConcurrentDictionary<string, long> Values = new();

    public static long Of(string name) => Values.GetValueOrDefault(name);

    /// <summary>Counts an event, and prints the detail of the first three of its kind.</summary>
    public static void Add(string name, string? detail = null)
    {
        if (Values.AddOrUpdate(name, 1, (_, count) => count + 1) <= 3 && detail is not null)
        {
            Console.WriteLine($"# {name}: {detail.ReplaceLineEndings(" ")}");
        }
    }

    public static void Print()
    {
        foreach (var (name, count) in Values.OrderBy(pair => pair.Key, StringComparer.Ordinal))
        {
            Console.WriteLine($"{name} = {count}");
        }
    }
}

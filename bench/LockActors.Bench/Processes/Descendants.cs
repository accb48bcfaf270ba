using System.Diagnostics;
using System.Globalization;

namespace LockActors.Bench.Processes;

/// <summary>The processes that this one started, and their own children.</summary>
internal static class Descendants
{
    private const double TicksPerSecond = 100;

    /// <summary>Seconds of processor time of all that still run.</summary>
    public static double Cpu() => List().Sum(static process => process.Cpu);

    /// <summary>Kills all that still run.</summary>
    public static void Kill()
    {
        foreach (var descendant in List())
        {
            try
            {
                using var process = Process.GetProcessById(descendant.Id);
                process.Kill();
            }
            catch (ArgumentException)
            {
                // It has just ended.
            }
        }
    }

    private static IEnumerable<(int Id, int Parent, double Cpu)> List()
    {
        var all = Directory.EnumerateDirectories("/proc")
            .Where(static folder => char.IsAsciiDigit(Path.GetFileName(folder)[0]))
            .Select(Read).OfType<(int Id, int Parent, double Cpu)>().ToLookup(static process => process.Parent);
        var parents = new Queue<int>([Environment.ProcessId]);
        while (parents.TryDequeue(out var parent))
        {
            foreach (var child in all[parent])
            {
                parents.Enqueue(child.Id);
                yield return child;
            }
        }
    }

    private static (int Id, int Parent, double Cpu)? Read(string folder)
    {
        try
        {
            // The name, in brackets, may hold spaces.
            var text = File.ReadAllText($"{folder}/stat");
            var fields = text[(text.LastIndexOf(')') + 2)..].Split(' ');
            return (Number(Path.GetFileName(folder)), Number(fields[1]),
                (Number(fields[11]) + Number(fields[12])) / TicksPerSecond);
        }
        catch (IOException)
        {
            return null; // It has just ended.
        }
    }

    private static int Number(string text) => int.Parse(text, CultureInfo.InvariantCulture);
}

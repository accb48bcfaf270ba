using System.Globalization;

namespace LockActors.SiloBench.HeldCost;

/// <summary>The processor time of the background JIT compilers of some .NET processes on Linux.</summary>
internal sealed class CompilerTime(int[] processIds)
{
    /// <summary>How often it must be read. A compiler's thread ends after 4 idle seconds, and its counters with it.
    /// </summary>
    public static readonly TimeSpan SampleInterval = TimeSpan.FromSeconds(1);

    private const double TicksPerSecond = 100;

    private readonly Dictionary<string, long> _ticksOfThreads = [];

    /// <summary>Returns the sum over all compiler threads that were seen so far.</summary>
    public double ReadSeconds()
    {
        foreach (var thread in processIds.SelectMany(static id => Directory.GetDirectories($"/proc/{id}/task")))
        {
            try
            {
                var status = File.ReadAllText($"{thread}/stat");
                if (status.Contains("(.NET Tiered", StringComparison.Ordinal))
                {
                    var userAndSystem = status[(status.LastIndexOf(')') + 2)..].Split(' ')[11..13];
                    _ticksOfThreads[thread] =
                        userAndSystem.Sum(static ticks => long.Parse(ticks, CultureInfo.InvariantCulture));
                }
            }
            catch (IOException)
            {
                // The thread has just ended.
            }
        }

        return _ticksOfThreads.Values.Sum() / TicksPerSecond;
    }
}

using System.Runtime;

namespace LockActors.Client.Orleans;

/// <summary>Detects the period after the first call of a process in which the JIT compiler is starved of CPU. Calls and
/// pings are then late although no silo hangs, and standbys would only add code to compile.</summary>
internal sealed class ColdStart(TimeProvider time, Func<ColdStart.Usage> readUsage)
{
    public static readonly TimeSpan Longest = TimeSpan.FromSeconds(10);

    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    /// <summary>The time until the next sample, if the last one has covered more than two intervals. Such a sample says
    /// little about the present.</summary>
    private static readonly TimeSpan ShortInterval = TimeSpan.FromMilliseconds(200);

    private readonly Lock _gate = new();
    private TimeSpan _endsAt = time.Monotonic() + Longest;
    private TimeSpan _interval = Interval;
    private (TimeSpan At, Usage Usage, bool WasStarved) _last = (time.Monotonic(), readUsage(), false);

    /// <summary>The cold start of this process, timed from the first access.</summary>
    public static ColdStart OfProcess => field ??= new(
        TimeProvider.System, static () => new(JitInfo.GetCompilationTime(), Environment.CpuUsage.TotalTime));

    /// <summary>Whether compiling has taken over a third of each interval so far, and has waited for the CPU. A process
    /// that only waits for a silo compiles little, so that ends its cold start.</summary>
    public bool IsInProgress()
    {
        lock (_gate)
        {
            var now = time.Monotonic();
            if (now >= _endsAt)
            {
                return false;
            }

            var usage = readUsage();
            var (elapsed, compiling) = (now - _last.At, usage.Compiling - _last.Usage.Compiling);
            var isStarved = compiling > elapsed / 3 && compiling > usage.Cpu - _last.Usage.Cpu;
            if (elapsed >= _interval)
            {
                _interval = elapsed > 2 * Interval ? ShortInterval : Interval;
                _last = (now, usage, isStarved);
                _endsAt = isStarved ? _endsAt : now;
            }

            return isStarved || _last.WasStarved;
        }
    }

    /// <param name="Compiling">The elapsed time in the JIT compiler, which includes its waits for the CPU.</param>
    /// <param name="Cpu">The CPU time of the whole process.</param>
    public readonly record struct Usage(TimeSpan Compiling, TimeSpan Cpu);
}

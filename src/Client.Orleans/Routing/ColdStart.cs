using System.Runtime;

namespace LockActors.Client.Orleans;

/// <summary>The time after the first call of a process in which it has too little CPU to compile its code. Its calls
/// and pings are then late although no silo hangs, and standbys would only add code to compile.</summary>
internal sealed class ColdStart(TimeProvider time, Func<ColdStart.Usage> readUsage)
{
    public static readonly TimeSpan Longest = TimeSpan.FromSeconds(10);

    private readonly TimeSpan _begunAt = time.Monotonic();
    private readonly Usage _before = readUsage();

    /// <summary>Begins when it is first read.</summary>
    public static ColdStart OfProcess => field ??= new(
        TimeProvider.System, static () => new(JitInfo.GetCompilationTime(), Environment.CpuUsage.TotalTime));

    /// <summary>Whether compiling has taken over a third of the time so far, and has waited for the CPU.</summary>
    public bool IsInProgress
    {
        get
        {
            var age = time.Monotonic() - _begunAt;
            if (age >= Longest)
            {
                return false;
            }

            var now = readUsage();
            var compiling = now.Compiling - _before.Compiling;
            return compiling > age / 3 && compiling > now.Cpu - _before.Cpu;
        }
    }

    /// <param name="Compiling">The elapsed time in the JIT compiler, which includes its waits for the CPU.</param>
    /// <param name="Cpu">The CPU time of the whole process.</param>
    public readonly record struct Usage(TimeSpan Compiling, TimeSpan Cpu);
}

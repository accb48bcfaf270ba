using System.Runtime;

namespace LockActors.Bench.Processes;

/// <summary>What a process has used since it began.</summary>
/// <param name="Cpu">Seconds of processor time.</param>
/// <param name="Allocated">Bytes that were allocated.</param>
/// <param name="Compiling">Seconds in which the runtime compiled code.</param>
/// <param name="Heap">Bytes of the heap that are in use; 0 when they were not asked for.</param>
/// <param name="Lost">Of the locks that it should hold, how many it lost.</param>
internal sealed record Usage(double Cpu, long Allocated, double Compiling, long Heap = 0, int Lost = 0)
{
    /// <summary>That of this process.</summary>
    /// <param name="collect">Whether to collect, and say what is in use then.</param>
    public static Usage Now(bool collect = false) => new(
        Environment.CpuUsage.TotalTime.TotalSeconds,
        GC.GetTotalAllocatedBytes(precise: true),
        JitInfo.GetCompilationTime().TotalSeconds,
        collect ? GC.GetTotalMemory(forceFullCollection: true) : 0);
}

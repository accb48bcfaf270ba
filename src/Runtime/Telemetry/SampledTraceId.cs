using System.Diagnostics;

namespace LockActors;

/// <summary>Finds the trace to show to operators. One that is not sampled could not be looked up.</summary>
internal static class SampledTraceId
{
    /// <summary>The id of the current trace, if it is recorded.</summary>
    public static string? CurrentId =>
        Activity.Current is { Recorded: true } activity ? activity.TraceId.ToHexString() : null;
}

using System.Diagnostics;

namespace LockActors;

/// <summary>Keeps the calls that repeat for as long as a wait lasts out of the traces. A leader's rival waits for days.
/// </summary>
internal static class Untraced
{
    /// <summary>The wait after which the polls of a request have no spans.</summary>
    public static readonly TimeSpan After = TimeSpan.FromSeconds(2);

    private const string Name = "lockactors.untraced";

    /// <summary>Whether this process should start no span, whatever its sampler would decide.</summary>
    public static bool IsCurrent => Activity.Current is { OperationName: Name };

    /// <summary>Starts an activity that is not sampled, so that Orleans, HttpClient and the other processes start no
    /// spans below it. Without a current activity, each call would begin a trace. It keeps the caller's baggage.
    /// </summary>
    public static Activity Begin()
    {
        var activity = new Activity(Name) { ActivityTraceFlags = ActivityTraceFlags.None }.Start();
        activity.IsAllDataRequested = false;
        return activity;
    }
}

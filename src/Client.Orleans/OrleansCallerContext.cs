using System.Diagnostics;
using LockActors.Contracts;

namespace LockActors.Client.Orleans;

/// <summary>The context of a caller of lock grains. It is the whole execution context, because an outgoing call filter
/// may fill the request context from the application's own async-local values.</summary>
internal sealed class OrleansCallerContext(ExecutionContext flow) : ICallerContext
{
    /// <summary>The application's entries in the caller's request context; null if there are none.</summary>
    public Dictionary<string, object>? Entries { get; } = ContextEntries.Capture();

    /// <summary>Returns the current context; null if the caller has suppressed its flow.</summary>
    public static OrleansCallerContext? Capture() => ExecutionContext.Capture() is { } flow ? new(flow) : null;

    public ICallerContext ForCurrentCaller() =>
        Capture() is { } current && (current.Entries is not null || Entries is null) ? current : this;

    public T Run<TState, T>(Func<TState, T> call, TState state)
    {
        var trace = Activity.Current is { IsStopped: false } current ? current : null;
        T result = default!;
        ExecutionContext.Run(
            flow,
            _ =>
            {
                Activity.Current = trace;
                ContextEntries.RemoveThoseOfOneCall();
                result = call(state);
            },
            null);
        return result;
    }
}

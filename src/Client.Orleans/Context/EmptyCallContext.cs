namespace LockActors.Client.Orleans;

/// <summary>Starts calls that belong to no caller: they have no request context, async-local value or trace.</summary>
internal static class EmptyCallContext
{
    private static readonly ExecutionContext Flow = CaptureOnNewThread();

    public static T Run<TState, T>(Func<TState, T> call, TState state)
    {
        T result = default!;
        ExecutionContext.Run(Flow, _ => result = call(state), null);
        return result;
    }

    /// <summary>.NET does not expose its empty execution context, and suppressing the flow does not affect the
    /// synchronous part of a call, in which the outgoing filters run.</summary>
    private static ExecutionContext CaptureOnNewThread()
    {
        ExecutionContext? empty = null;
        var thread = new Thread(() => empty = ExecutionContext.Capture());
        thread.UnsafeStart();
        thread.Join();
        return empty!;
    }
}

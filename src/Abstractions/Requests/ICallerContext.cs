namespace LockActors;

/// <summary>The ambient state of the code that acquired a lock, such as Orleans' request context. The client's own
/// calls for that lock run in it, so that the application's call filters treat them like the acquire. If a
/// filter rejects such a call, the transport repeats it without a context.</summary>
internal interface ICallerContext
{
    /// <summary>The silo that has last renewed the lock; null if it is unknown. Each silo gets its own batches.
    /// </summary>
    string? Silo { get; }

    /// <summary>Starts a call in this context. The call belongs to the current trace, not to that of the acquire.
    /// </summary>
    T Run<TState, T>(Func<TState, T> call, TState state);

    /// <summary>Returns the context for a call that the holder makes itself: the holder's current context, or this one
    /// if the holder has none.</summary>
    ICallerContext ForCurrentCaller();
}

/// <summary>Makes a lease's calls in its <see cref="ICallerContext"/>, or directly if it has none.</summary>
internal static class CallerContextExtensions
{
    /// <summary>Returns null if the current caller has a context of its own, so that a filter's rejection is final.
    /// </summary>
    public static ICallerContext? UnlessCallerHasOne(this ICallerContext? context) =>
        context?.ForCurrentCaller() == context ? context : null;

    /// <summary>Starts a call in a context, or directly if there is none.</summary>
    public static T Call<TState, T>(this ICallerContext? context, Func<TState, T> call, TState state) =>
        context is null ? call(state) : context.Run(call, state);
}

using System.Diagnostics;
using System.Runtime.ExceptionServices;
using LockActors.Contracts;

namespace LockActors.Client.Orleans;

/// <summary>The context of a caller of lock grains. It is the whole execution context, because an outgoing call filter
/// may fill the request context from the application's own async-local values.</summary>
/// <remarks>A lock may outlive the request that acquired it, and filters may then reject that request's deadline or
/// service scope. So a rejected call is repeated in the <see cref="EmptyCallContext"/>, or the other way round, and the
/// context that worked is used first from then on.</remarks>
internal sealed class OrleansCallerContext(ExecutionContext flow) : ICallerContext
{
    /// <summary>Which attempts use the other context during an apparent outage: every third. A filter's rejection can
    /// look like an outage, for example if it throws one of Orleans' own exceptions.</summary>
    private const int OtherContextEvery = 3;

    private static readonly AsyncLocal<OrleansCallerContext?> Running = new();

    // Concurrent calls may overwrite these. That costs at most one more attempt.
    private bool _prefersEmpty;
    private int _failures;

    /// <summary>For a later caller without entries: the acquire's context, which may have the async-local values that a
    /// filter needs.</summary>
    private OrleansCallerContext? _ofAcquire;

    /// <summary>Whether the next call is first made in the empty context.</summary>
    public bool StartsEmpty => _prefersEmpty ^ (_failures % OtherContextEvery == OtherContextEvery - 1);

    /// <summary>Until when the lease stays out of batches, because the filters need more than its entries.</summary>
    public TimeSpan RenewsAloneUntil { get; set; } = TimeSpan.MinValue;

    public string? Silo { get; set; }

    /// <summary>The context of the lock whose call is being made; null outside <see cref="Run"/>.</summary>
    public static OrleansCallerContext? Current => Running.Value;

    /// <summary>The application's entries in the caller's request context; null if there are none.</summary>
    public Dictionary<string, object>? Entries { get; } = ContextEntries.Capture();

    /// <summary>Returns the current context; null if the caller has suppressed its flow.</summary>
    public static OrleansCallerContext? Capture() => ExecutionContext.Capture() is { } flow ? new(flow) : null;

    /// <summary>Makes a grain call. Inside <see cref="Run"/>, it finds a context that the filters admit.</summary>
    public static ValueTask<T> CallAsync<TState, T>(Func<TState, ValueTask<T>> call, TState state) =>
        Running.Value switch
        {
            null => call(state),
            { _ofAcquire: null } context => context.CallInEitherAsync(call, state),
            var context => context.CallOrLeaveToAcquireAsync(call, state),
        };

    public void NoteAttempt(bool hasFailed) => _failures = hasFailed ? _failures + 1 : 0;

    public ICallerContext ForCurrentCaller()
    {
        if (Capture() is not { } current || (current.Entries is null && Entries is not null))
        {
            return this;
        }

        current._ofAcquire = current.Entries is null ? this : null;
        return current;
    }

    public T Run<TState, T>(Func<TState, T> call, TState state)
    {
        var started = RunAsync(call, state);
        return started.IsCompleted ? started.Result : throw new UnreachableException();
    }

    /// <summary>Completes synchronously. It is async because such a method restores its caller's context when it
    /// returns, without the closure that <see cref="ExecutionContext.Run"/> needs.</summary>
    private async ValueTask<T> RunAsync<TState, T>(Func<TState, T> call, TState state)
    {
        var trace = Activity.Current is { IsStopped: false } current ? current : null;
        ExecutionContext.Restore(flow);
        Activity.Current = trace;
        Running.Value = this;
        ContextEntries.RemoveThoseOfOneCall();
        return call(state);
    }

    private async ValueTask<T> CallOrLeaveToAcquireAsync<TState, T>(Func<TState, ValueTask<T>> call, TState state)
    {
        try
        {
            return await call(state).ConfigureAwait(false);
        }
        catch (Exception error) when (!GrainCallErrors.IsOutage(error))
        {
            return await _ofAcquire!.Run(static it => CallAsync(it.call, it.state), (call, state))
                .ConfigureAwait(false);
        }
    }

    private async ValueTask<T> CallInEitherAsync<TState, T>(Func<TState, ValueTask<T>> call, TState state)
    {
        var isEmpty = StartsEmpty;
        T result;
        try
        {
            result = await CallIn(isEmpty).ConfigureAwait(false);
        }
        catch (Exception first)
        {
            NoteAttempt(hasFailed: true);
            if (GrainCallErrors.IsOutage(first))
            {
                throw;
            }

            try
            {
                result = await CallIn(!isEmpty).ConfigureAwait(false);
                _prefersEmpty = !isEmpty;
            }
            catch (Exception second) when (!isEmpty && !GrainCallErrors.IsOutage(second))
            {
                // The rejection of the holder's own context explains more.
                ExceptionDispatchInfo.Throw(first);
                throw;
            }
        }

        NoteAttempt(hasFailed: false);
        return result;

        ValueTask<T> CallIn(bool empty) => empty ? EmptyCallContext.Run(call, state) : call(state);
    }
}

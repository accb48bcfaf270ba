using System.Runtime.CompilerServices;
using LockActors.Contracts;

namespace LockActors.Client.Orleans;

/// <summary>A call to a lock grain. Awaiting it gives its answer, or the reason why it has none, and does not return to
/// the caller's scheduler. Unlike an async method around the call, it needs no state machine.</summary>
/// <param name="answer">Ends with the call, its timeout or its cancellation.</param>
/// <param name="abandonable">The call itself, if the wait for it may end earlier.</param>
internal readonly struct GrainCall<T>(
    ValueTask<T> answer, Task<T>? abandonable, OrleansLifetime? lifetime, CancellationToken cancellationToken)
    : ICriticalNotifyCompletion
    where T : class
{
    private readonly ConfiguredValueTaskAwaitable<T>.ConfiguredValueTaskAwaiter _answer =
        answer.ConfigureAwait(false).GetAwaiter();

    /// <summary>The call itself, which goes on after a timeout or a cancellation; null if it can have neither.
    /// </summary>
    public Task<T>? Abandonable => abandonable;

    public bool IsCompleted => _answer.IsCompleted;

    public GrainCall<T> GetAwaiter() => this;

    public void OnCompleted(Action continuation) => _answer.OnCompleted(continuation);

    public void UnsafeOnCompleted(Action continuation) => _answer.UnsafeOnCompleted(continuation);

    public (T? Answer, string? Cause) GetResult()
    {
        try
        {
            return (_answer.GetResult(), null);
        }
        catch (Exception) when (lifetime is { IsStarting: true } && !cancellationToken.IsCancellationRequested)
        {
            return (null, OrleansLifetime.NotStarted);
        }
        catch (Exception error) when (
            GrainCallErrors.IsTransient(error, cancellationToken) || GrainCallErrors.LacksGrains(error))
        {
            return (null, lifetime?.NoteFailure(error) ?? GrainCallErrors.CauseOf(error));
        }
        finally
        {
            // Only now, so that a call which has been answered pays nothing for it.
            _ = abandonable?.Observed();
        }
    }
}

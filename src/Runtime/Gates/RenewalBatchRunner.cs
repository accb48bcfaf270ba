namespace LockActors;

/// <summary>Serves batches of renewals through a <see cref="RenewalGate"/>, on the scheduler of their caller.</summary>
/// <param name="overloaded">The result of a renewal that was not admitted in time.</param>
/// <param name="unanswered">The result of a renewal that was not answered in time.</param>
/// <param name="isAnswered">Whether a result is a definite answer.</param>
internal sealed class RenewalBatchRunner<T>(
    RenewalGate gate, T overloaded, T unanswered, Func<T, bool> isAnswered, TimeProvider time)
{
    /// <param name="validities">For each renewal, the validity that its lease has left if it is a retry.</param>
    /// <param name="renew">Makes the renewal with an index. It must not throw.</param>
    /// <param name="admission">How long renewals may wait at the gate.</param>
    /// <param name="patience">How long the batch waits for answers after its last renewal has started. A lock that
    /// hangs must not cost the other holders theirs.</param>
    public async Task<T[]> RunAsync(
        IReadOnlyList<TimeSpan?> validities, Func<int, Task<T>> renew, TimeSpan admission, TimeSpan patience)
    {
        var batch = gate.Enter(validities);
        var results = new Task<T>?[validities.Count];
        using (time.CreateTimer(_ => gate.Withdraw(batch), null, admission, Timeout.InfiniteTimeSpan))
        {
            await foreach (var index in batch.Admitted.ReadAllAsync().ConfigureAwait(true))
            {
                results[index] = RenewAsync(index);
            }
        }

        Task started = Task.WhenAll(results.OfType<Task<T>>());
        await started.WaitAsync(patience, time)
            .ConfigureAwait(ConfigureAwaitOptions.ContinueOnCapturedContext | ConfigureAwaitOptions.SuppressThrowing);
        for (var index = 0; !started.IsCompletedSuccessfully && index < results.Length; index++)
        {
            gate.Exit(batch, index, isAnswered: null);
        }

        return Array.ConvertAll(results, result => result switch
        {
            null => overloaded,
            { IsCompletedSuccessfully: true } => result.Result,
            _ => unanswered,
        });

        async Task<T> RenewAsync(int index)
        {
            var result = await renew(index).ConfigureAwait(true);
            gate.Exit(batch, index, isAnswered(result));
            return result;
        }
    }
}

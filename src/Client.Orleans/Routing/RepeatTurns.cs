namespace LockActors.Client.Orleans;

/// <summary>Limits how many unanswered calls are repeated concurrently. If their silo resumes meanwhile, it answers the
/// waiting ones, which then do not run twice.</summary>
internal sealed class RepeatTurns
{
    public const int AtOnce = 64;

    private readonly Lock _gate = new();
    private readonly Queue<TaskCompletionSource> _waiting = new();
    private int _running;

    /// <summary>Queues a call for its repetition. Dispose of the result when that has ended, or is no longer needed.
    /// </summary>
    public Turn Request()
    {
        var begins = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        lock (_gate)
        {
            _waiting.Enqueue(begins);
            Admit_NeedsLock();
        }

        return new(this, begins);
    }

    private void End(TaskCompletionSource begins)
    {
        lock (_gate)
        {
            _running -= begins.TrySetCanceled() ? 0 : 1;
            Admit_NeedsLock();
        }
    }

    private void Admit_NeedsLock()
    {
        while (_running < AtOnce && _waiting.TryDequeue(out var next))
        {
            _running += next.TrySetResult() ? 1 : 0;
        }
    }

    public readonly struct Turn(RepeatTurns turns, TaskCompletionSource begins) : IDisposable
    {
        public Task Begins => begins.Task;

        public void Dispose() => turns.End(begins);
    }
}

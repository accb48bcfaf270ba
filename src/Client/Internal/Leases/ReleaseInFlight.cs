namespace LockActors.Client;

/// <summary>Lets a second release of a handle wait for the first, so that the lock is free when either completes. Used
/// under the lease's lock.</summary>
internal struct ReleaseInFlight
{
    private TaskCompletionSource<bool>? _finished;

    public bool IsInFlight { get; set; }

    /// <returns>Always false, because the call in flight has ended the hold.</returns>
    public ValueTask<bool> JoinAsync(CancellationToken cancellationToken)
    {
        if (!IsInFlight)
        {
            return new(false);
        }

        _finished ??= new(TaskCreationOptions.RunContinuationsAsynchronously);
        return new(_finished.Task.WaitAsync(cancellationToken));
    }

    public void Finish()
    {
        IsInFlight = false;
        _finished?.SetResult(false);
    }
}

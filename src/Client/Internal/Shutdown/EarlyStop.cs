namespace LockActors.Client;

/// <summary>Stops a hosted service before its turn, in place of the host's own call.</summary>
internal sealed class EarlyStop(Func<CancellationToken, Task> stop)
{
    private readonly TaskCompletionSource<Task?> _early = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private bool _hasBegun;

    /// <summary>Stops the service, unless the host has begun to, and waits for that early stop.</summary>
    public async Task StopAsync(CancellationToken cancellationToken)
    {
        if (!Interlocked.Exchange(ref _hasBegun, true))
        {
            _early.SetResult(Task.Run(() => stop(cancellationToken), CancellationToken.None));
        }

        await (await _early.Task.ConfigureAwait(false) ?? Task.CompletedTask).ConfigureAwait(false);
    }

    /// <summary>Makes the host's call, or returns the result of the early one.</summary>
    public async Task StopForHostAsync(CancellationToken cancellationToken)
    {
        if (!Interlocked.Exchange(ref _hasBegun, true))
        {
            _early.SetResult(null);
        }

        var early = await _early.Task.ConfigureAwait(false);
        await (early ?? stop(cancellationToken)).ConfigureAwait(false);
    }
}

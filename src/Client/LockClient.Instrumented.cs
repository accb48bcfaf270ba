namespace LockActors.Client;

public sealed partial class LockClient
{
    /// <summary>Acquires a lock, and records the outcome in metrics and traces.</summary>
    private async ValueTask<ILockHandle?> AcquireInstrumentedAsync(
        LockKey key, AcquireOptions options, TimeSpan begun, AmbientLocks flow, CancellationToken cancellationToken)
    {
        using var activity = ClientInstruments.StartAcquire(key, options.Mode);
        var outcome = "unavailable";
        try
        {
            var handle = await AcquireCoreAsync(key, options, begun, flow, cancellationToken).ConfigureAwait(false);
            outcome = handle is not null ? "granted"
                : flow.Deadlock is not null ? "deadlock"
                : options.Wait <= TimeSpan.Zero ? "busy"
                : "timedOut";
            activity?.SetTag("lock.token", handle?.Token.Value);
            return handle;
        }
        catch (LockRejectedException)
        {
            outcome = "rejected";
            throw;
        }
        catch (OperationCanceledException)
        {
            outcome = "cancelled";
            throw;
        }
        finally
        {
            ClientInstruments.OnAcquired(activity, options.Mode, outcome, _time.Monotonic() - begun);
        }
    }
}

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
            outcome = handle switch
            {
                not null => "granted",
                _ when flow.Deadlock is not null => "deadlock",
                _ when options.Wait <= TimeSpan.Zero => "busy",
                _ => "timedOut",
            };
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

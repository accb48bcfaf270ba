using Microsoft.Extensions.Logging;

namespace LockActors.Client;

/// <summary>What a client does with the calls that fail after its transport has stopped.</summary>
/// <param name="transport">Null if the transport outlives all hosted services.</param>
internal sealed class TransportShutdown(IStopsWithHost? transport, TimeProvider time, ILogger log)
{
    // Timers do not accept every duration.
    private static readonly TimeSpan LongestWait = TimeSpan.FromDays(1);

    private bool _hasWarned;

    /// <inheritdoc cref="IStopsWithHost.IsShutDown"/>
    public bool IsShutDown => transport is { IsShutDown: true };

    /// <summary>Returns whether a failed release must be given up, and logs the first such release.</summary>
    public bool TryAbandonRelease(LockGrant grant)
    {
        if (transport is not { CanRelease: false })
        {
            return false;
        }

        if (!Interlocked.Exchange(ref _hasWarned, true))
        {
            log.ReleasedAfterOrleans(grant.Key, grant.Ttl);
        }

        return true;
    }

    /// <summary>Lets a failed acquire wait until its caller cancels it, because a hosted service that stops after the
    /// transport expects no other exception. A grain fails at once, because its silo is waiting for it.</summary>
    /// <param name="wait">What is left of the caller's wait.</param>
    /// <returns>Whether the wait was cancelled.</returns>
    public async ValueTask<bool> WaitForCancellationAsync(
        AcquireOptions options, TimeSpan wait, CancellationToken cancellationToken)
    {
        if (!IsShutDown || options.Activation is not null || wait <= TimeSpan.Zero)
        {
            return false;
        }

        await Task.Delay(wait < LongestWait ? wait : LongestWait, time, cancellationToken)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return cancellationToken.IsCancellationRequested;
    }
}

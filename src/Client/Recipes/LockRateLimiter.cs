using System.Threading.RateLimiting;

namespace LockActors.Client;

/// <summary>Exposes a distributed lock as a <see cref="RateLimiter"/> with one permit: among all processes that use the
/// same key, at most one caller proceeds at a time.</summary>
/// <remarks>Waiters are served first in, first out; the service limits their number. A lease's <see cref="Handle"/>
/// metadata is the lock handle, with its fencing token and its <see cref="ILockHandle.LostToken"/>.</remarks>
public sealed class LockRateLimiter : RateLimiter
{
    private readonly ILockClient _client;
    private readonly LockKey _key;
    private readonly AcquireOptions _options;

    private long _granted;
    private long _refused;
    private long _waiting;
    private long _held;

    /// <summary>Creates a rate limiter for a lock.</summary>
    /// <param name="client">The lock client. The limiter does not dispose it.</param>
    /// <param name="key">The lock key.</param>
    /// <param name="options">The acquire options. Default: the client's options.</param>
    public LockRateLimiter(ILockClient client, LockKey key, AcquireOptions? options = null)
    {
        ArgumentNullException.ThrowIfNull(client);
        _client = client;
        _key = key;

        // Set the wait explicitly, because a try-acquire ignores the client's default wait.
        var usual = LockSetExtensions.DefaultsOf(client);
        options = options?.Over(usual) ?? usual;
        _options = options with { Wait = options.Wait };
    }

    /// <summary>The name of the lease metadata that contains the lock handle.</summary>
    public static MetadataName<ILockHandle> Handle { get; } = MetadataName.Create<ILockHandle>("LOCK_HANDLE");

    /// <summary>Always null, because an idle limiter holds no resources.</summary>
    public override TimeSpan? IdleDuration => null;

    /// <summary>Returns statistics for this process only: the permit counts as available unless this limiter holds
    /// it.</summary>
    public override RateLimiterStatistics GetStatistics() => new()
    {
        CurrentAvailablePermits = Interlocked.Read(ref _held) > 0 ? 0 : 1,
        CurrentQueuedCount = Interlocked.Read(ref _waiting),
        TotalSuccessfulLeases = Interlocked.Read(ref _granted),
        TotalFailedLeases = Interlocked.Read(ref _refused),
    };

    /// <summary>Tries to acquire the permit without blocking. Over a network the reply is never immediate, so the
    /// attempt fails, and a later grant is released.</summary>
    /// <param name="permitCount">1 to acquire; 0 to check whether the permit is free as far as this process
    /// knows.</param>
    protected override RateLimitLease AttemptAcquireCore(int permitCount)
    {
        CheckCount(permitCount);
        if (permitCount == 0 || Interlocked.Read(ref _held) > 0)
        {
            return Conclude(null, isAcquired: permitCount == 0 && Interlocked.Read(ref _held) == 0);
        }

        var attempt = _client.TryAcquireAsync(_key, _options with { Wait = TimeSpan.Zero });
        if (attempt.IsCompletedSuccessfully)
        {
            var handle = attempt.Result;
            return Conclude(handle, handle is not null);
        }

        BackgroundWork.Watch(GiveBackAsync(attempt), static _ => { });
        return Conclude(null, isAcquired: false);
    }

    /// <inheritdoc/>
    protected override async ValueTask<RateLimitLease> AcquireAsyncCore(
        int permitCount, CancellationToken cancellationToken)
    {
        CheckCount(permitCount);
        if (permitCount == 0)
        {
            return Conclude(null, Interlocked.Read(ref _held) == 0);
        }

        Interlocked.Increment(ref _waiting);
        try
        {
            var handle = await _client.TryAcquireAsync(_key, _options, cancellationToken).ConfigureAwait(false);
            return Conclude(handle, handle is not null);
        }
        finally
        {
            Interlocked.Decrement(ref _waiting);
        }
    }

    private static void CheckCount(int permitCount)
    {
        if (permitCount > 1)
        {
            throw new ArgumentOutOfRangeException(
                nameof(permitCount), permitCount, $"permitCount is {permitCount}; a lock has 1 permit.");
        }
    }

    private static async Task GiveBackAsync(ValueTask<ILockHandle?> attempt)
    {
        try
        {
            if (await attempt.ConfigureAwait(false) is { } late)
            {
                await late.DisposeAsync().ConfigureAwait(false);
            }
        }
        catch (LockException)
        {
            // The caller was already told that the attempt failed.
        }
    }

    private Lease Conclude(ILockHandle? handle, bool isAcquired)
    {
        Interlocked.Increment(ref isAcquired ? ref _granted : ref _refused);
        if (handle is not null)
        {
            Interlocked.Increment(ref _held);
        }

        return new Lease(this, handle, isAcquired);
    }

    private sealed class Lease(LockRateLimiter limiter, ILockHandle? handle, bool isAcquired) : RateLimitLease
    {
        private int _disposed;

        public override bool IsAcquired => isAcquired;

        public override IEnumerable<string> MetadataNames => handle is null ? [] : [Handle.Name];

        public override bool TryGetMetadata(string metadataName, out object? metadata)
        {
            metadata = handle is not null && metadataName == Handle.Name ? handle : null;
            return metadata is not null;
        }

        protected override void Dispose(bool disposing)
        {
            if (disposing && handle is not null && Interlocked.Exchange(ref _disposed, 1) == 0)
            {
                Interlocked.Decrement(ref limiter._held);

                // Release in the background, because Dispose must not block.
                BackgroundWork.Run(() => handle.DisposeAsync().AsTask(), static _ => { });
            }
        }
    }
}

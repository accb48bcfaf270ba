namespace LockActors.Actors;

public sealed partial class LocalLockService
{
    ValueTask<AcquireReply> IRequestOwner.ResumeAsync(
        LockKey key,
        LockRequest request,
        TimeSpan start,
        Task<AcquireReply> first,
        CancellationToken cancellationToken) => ResumeAsync(key, request, start, first, cancellationToken);

    private ValueTask<AcquireReply> ResumeAsync(
        LockKey key,
        LockRequest request,
        TimeSpan start,
        Task<AcquireReply> first,
        CancellationToken cancellationToken) =>
        new LocalAcquire(this, key, request, start, first).RunAsync(cancellationToken);

    /// <summary>The retry loop of a local acquire whose first attempt has already completed.</summary>
    private sealed class LocalAcquire(
        LocalLockService service, LockKey key, LockRequest request, TimeSpan start, Task<AcquireReply> first)
        : PendingAcquire(service, key, request, service._table.Time)
    {
        private Task<AcquireReply>? _first = first;

        protected override TimeSpan Start => start;

        /// <summary>A caller that retries by itself learns at once that the lease store is unavailable.</summary>
        protected override bool MayTryAgain => !Request.OutlivesCall && !Volatile.Read(ref service._disposed);

        protected override bool MayHaveLeftSomething => false;

        protected override ValueTask<AcquireReply> AttemptAsync(
            AttemptTimes times, CancellationToken cancellationToken)
        {
            if (_first is { } ended)
            {
                _first = null;
                return new(ended);
            }

            var again = Request with { WaitedFor = times.WaitedFor, Hold = times.Hold };
            return service._table.Get(Key).AcquireAsync(again, cancellationToken);
        }
    }
}

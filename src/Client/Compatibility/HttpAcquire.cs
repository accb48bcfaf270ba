using LockActors.Wire;

namespace LockActors.Client.Http;

internal sealed partial class HttpAcquire
{
    /// <summary>Releases a lock that was granted under the wrong key: an older server trusts the path, which a proxy
    /// changed.</summary>
    private async ValueTask<AcquireReply> GiveBackAsync(string locked, string? leaseId)
    {
        if (LockKey.TryParse(locked, out var other, out _) && LeaseId.TryParse(leaseId, out var lease))
        {
            await new BestEffortRetry(Time, options.Timeout).RunAsync(
                async () => (await Service.ReleaseAsync(other, lease, Request.Id).ConfigureAwait(false)).Outcome
                    != ReleaseOutcome.Unavailable,
                static _ => { }).ConfigureAwait(false);
        }

        return AcquireReply.Reject(LockKeyHeader.Changed(Key.Value, locked));
    }
}

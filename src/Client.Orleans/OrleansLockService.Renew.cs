using System.Collections.Concurrent;
using LockActors.Contracts;

namespace LockActors.Client.Orleans;

public sealed partial class OrleansLockService
{
    private const int MostRenewals = 500;

    /// <summary>Keys of the grain that renews many. A message to one key goes by one gateway, which may hang; the next
    /// attempt goes by another, as likely as not.</summary>
    private const int RenewalGrains = 16;

    private readonly RenewalFallback _single;

    /// <summary>Leases with a renewal that was sent to their lock's grain and is not answered yet.</summary>
    private readonly ConcurrentDictionary<LeaseId, bool> _unanswered = new();

    /// <inheritdoc/>
    public int MaxRenewals => _single.Limit(MostRenewals);

    /// <inheritdoc/>
    public async ValueTask<RenewReply> RenewAsync(
        LockKey key, LeaseId lease, TimeSpan ttl, CancellationToken cancellationToken = default)
    {
        if (_unanswered.ContainsKey(lease) && MaxRenewals > 1)
        {
            // Another message to the same grain would go by the same gateway.
            return (await RenewManyAsync([new(key, lease, ttl)], cancellationToken).ConfigureAwait(false))[0];
        }

        var sent = _time.Monotonic();
        var (result, cause) = await _transport
            .CallAsync(RenewDirectlyAsync, new LeaseRenewal(key, lease, ttl), key, cancellationToken)
            .ConfigureAwait(false);
        return result is null ? new(RenewOutcome.Unavailable, Cause: cause) : Read(result, sent);
    }

    /// <inheritdoc/>
    public async ValueTask<IReadOnlyList<RenewReply>> RenewManyAsync(
        IReadOnlyList<LeaseRenewal> renewals, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(renewals);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(renewals.Count, MostRenewals);
        if (renewals.Count == 0)
        {
            return [];
        }

        var sent = _time.Monotonic();
        var calls = renewals.Select(static one => new RenewCall
        {
            Key = one.Key.Value,
            LeaseId = one.Lease.ToBits(),
            Ttl = one.Ttl,
        });
        try
        {
            var results = await _transport.RenewalGrain(Random.Shared.Next(RenewalGrains))
                .RenewManyAsync([.. calls]).AsTask().WaitAsync(cancellationToken).ConfigureAwait(false);
            return Array.ConvertAll(results, result => Read(result, sent));
        }
        catch (ArgumentException)
        {
            // No silo of the cluster has the grain: an older version.
            return await _single.RenewAsync(renewals, cancellationToken).ConfigureAwait(false);
        }
        catch (Exception error) when (Failures.IsOperating(error, cancellationToken))
        {
            var none = new RenewReply(RenewOutcome.Unavailable, Cause: Failures.CauseOf(error));
            return [.. Enumerable.Repeat(none, renewals.Count)];
        }
    }

    private async ValueTask<RenewResult> RenewDirectlyAsync(ILockGrain grain, LeaseRenewal renewal)
    {
        _unanswered[renewal.Lease] = true;
        try
        {
            return await grain.RenewAsync(renewal.Lease.ToBits(), renewal.Ttl).ConfigureAwait(false);
        }
        finally
        {
            _unanswered.TryRemove(renewal.Lease, out _);
        }
    }
}

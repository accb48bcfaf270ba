using System.Collections.Concurrent;
using LockActors.Contracts;

namespace LockActors.Client.Orleans;

public sealed partial class OrleansLockService
{
    private const int MostRenewals = 500;

    /// <summary>The number of keys of the batch renewal grain. Messages to one key use one gateway, which may hang; a
    /// retry with a random key probably uses another.</summary>
    private const int RenewalGrains = 16;

    private readonly SingleRenewalFallback _single;

    /// <summary>Leases with a direct renewal in flight to their lock grain.</summary>
    private readonly ConcurrentDictionary<LeaseId, bool> _unanswered = new();

    /// <inheritdoc/>
    public int MaxRenewals => _single.Limit(MostRenewals);

    /// <inheritdoc/>
    public async ValueTask<RenewReply> RenewAsync(
        LockKey key, LeaseId lease, TimeSpan ttl, CancellationToken cancellationToken = default)
    {
        if (_unanswered.ContainsKey(lease) && MaxRenewals > 1)
        {
            // Another message to the same grain would use the same gateway.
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
            // No silo has the batch renewal grain, so the cluster runs an earlier release.
            return await _single.RenewAsync(renewals, cancellationToken).ConfigureAwait(false);
        }
        catch (Exception error) when (GrainCallErrors.IsTransient(error, cancellationToken))
        {
            var none = new RenewReply(RenewOutcome.Unavailable, Cause: GrainCallErrors.CauseOf(error));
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

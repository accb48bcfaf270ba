using System.Collections.Concurrent;
using LockActors.Contracts;

namespace LockActors.Client.Orleans;

/// <summary>Renews leases over Orleans: a single one at its lock grain, and several in one call of a renewal
/// grain.</summary>
internal sealed class OrleansRenewer(OrleansTransport transport, TimeProvider time)
{
    private const int MostRenewals = 500;

    /// <summary>The number of keys of the batch renewal grain. Messages to one key use one gateway, which may hang; a
    /// retry with a random key probably uses another.</summary>
    private const int RenewalGrains = 16;

    private readonly PeerFeatureSupport _batches = new(time);

    /// <summary>Leases with a direct renewal in flight to their lock grain.</summary>
    private readonly ConcurrentDictionary<LeaseId, bool> _unanswered = new();

    public int MaxRenewals => _batches.MayBeThere ? MostRenewals : 1;

    /// <param name="sent">When the call was sent, from which the validity counts.</param>
    public static RenewReply Read(RenewResult result, TimeSpan sent) => new(
        result.Outcome,
        result.ValidFor,
        sent,
        result.Reason,
        result.Field is null ? null : new LimitViolation(result.Field, result.Message ?? ""),
        result.Field is null ? result.Message : null)
    {
        MayKeep = result.MayKeep,
    };

    public async ValueTask<RenewReply> RenewAsync(LeaseRenewal renewal, CancellationToken cancellationToken)
    {
        if (_unanswered.ContainsKey(renewal.Lease) && MaxRenewals > 1)
        {
            // Another message to the same grain would use the same gateway.
            return (await RenewManyAsync([renewal], cancellationToken).ConfigureAwait(false))[0];
        }

        return await RenewAtLockGrainAsync(renewal, cancellationToken).ConfigureAwait(false);
    }

    public async ValueTask<IReadOnlyList<RenewReply>> RenewManyAsync(
        IReadOnlyList<LeaseRenewal> renewals, CancellationToken cancellationToken)
    {
        ArgumentOutOfRangeException.ThrowIfGreaterThan(renewals.Count, MostRenewals);
        if (renewals.Count == 0)
        {
            return [];
        }

        var sent = time.Monotonic();
        RenewResult[]? results;
        try
        {
            results = await SendBatchAsync(renewals).Observed().WaitAsync(cancellationToken).ConfigureAwait(false);
        }
        catch (Exception error) when (!GrainCallErrors.IsOutage(error))
        {
            // A call filter has rejected the batch, and may still admit its leases in their own contexts.
            results = null;
        }
        catch (Exception error) when (!cancellationToken.IsCancellationRequested)
        {
            return [.. Enumerable.Repeat(Unavailable(error), renewals.Count)];
        }

        return await Task.WhenAll(renewals.Select((renewal, at) => results?[at] is { WasFiltered: false } result
            ? Task.FromResult(Read(result, sent))
            : RenewAloneAsync(renewal, cancellationToken))).ConfigureAwait(false);
    }

    private static RenewReply Unavailable(Exception error) =>
        new(RenewOutcome.Unavailable, Cause: GrainCallErrors.CauseOf(error));

    /// <summary>Returns null if no silo has the renewal grain, because the cluster runs an earlier release.</summary>
    private async Task<RenewResult[]?> SendBatchAsync(IReadOnlyList<LeaseRenewal> renewals)
    {
        ILockRenewalGrain grain;
        try
        {
            grain = transport.RenewalGrain(Random.Shared.Next(RenewalGrains));
        }
        catch (ArgumentException)
        {
            _batches.IsMissing();
            return null;
        }

        RenewCall[] calls =
        [
            .. renewals.Select(static renewal => new RenewCall
            {
                Key = renewal.Key.Value,
                LeaseId = renewal.Lease.ToBits(),
                Ttl = renewal.Ttl,

                // A resume is alone in its batch, which has the context of its caller.
                Context = renewal.Resume is { } resume
                    ? ResumeEncoding.EntriesOf(resume)
                    : (renewal.Context as OrleansCallerContext)?.Entries,
            }),
        ];

        // The batch passes the call filters as a call of one holder. The grain then renews each lease as its own.
        var sender = renewals[Math.Max(0, Array.FindIndex(calls, static call => call.Context is not null))];
        return await sender.Context.Call(grain.RenewManyAsync, calls).ConfigureAwait(false);
    }

    /// <summary>Renews one lease of a batch with a call of its own. A failure affects only its own reply.</summary>
    private async Task<RenewReply> RenewAloneAsync(LeaseRenewal renewal, CancellationToken cancellationToken)
    {
        try
        {
            return await renewal.Context.Call(one => RenewAtLockGrainAsync(one, cancellationToken), renewal)
                .ConfigureAwait(false);
        }
        catch (Exception error) when (!cancellationToken.IsCancellationRequested)
        {
            return Unavailable(error);
        }
    }

    private async ValueTask<RenewReply> RenewAtLockGrainAsync(LeaseRenewal renewal, CancellationToken cancellationToken)
    {
        var sent = time.Monotonic();
        var (result, cause) = await transport.CallAsync(CallAsync, renewal, renewal.Key, cancellationToken)
            .ConfigureAwait(false);
        return result is null ? new(RenewOutcome.Unavailable, Cause: cause) : Read(result, sent);
    }

    private async ValueTask<RenewResult> CallAsync(ILockGrain grain, LeaseRenewal renewal)
    {
        if (renewal.Resume is { } resume)
        {
            ContextEntries.Add(ResumeEncoding.EntriesOf(resume));
        }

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

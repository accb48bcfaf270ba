using LockActors.Contracts;
using Orleans.Concurrency;

namespace LockActors.Grains;

/// <summary>Renews many leases in one grain call, because the round trip to the silo dominates the cost of a
/// renewal.</summary>
[HostedGrainType(LockGrainTypes.Renewal)]
[StatelessWorker]
[Reentrant]
internal sealed class LockRenewalGrain(IGrainContext context, LockGrainServices services)
    : IGrainBase, ILockRenewalGrain
{
    /// <summary>The batch waits at the gate, and then for a slow lock, for at most this fraction (1/12) of its shortest
    /// TTL.</summary>
    private const int TimeoutDivisor = 12;

    private static readonly RenewResult NoAnswer = new()
    {
        Outcome = RenewOutcome.Unavailable,
        Message = "the silo of the lock did not answer in time",
    };

    private readonly RenewalBatchRunner<RenewResult> _batches = new(
        services.Table.Renewals,
        GrainMessageMapper.Of(RenewalGate.Overloaded, services.Time),
        NoAnswer,
        static result => result.Outcome != RenewOutcome.Unavailable,
        services.Time);

    public IGrainContext GrainContext { get; } = context;

    /// <summary>Null unless this is a part of the <see cref="SiloStandbyGrain"/>.</summary>
    public StandbyActors? Standby { get; init; }

    public async ValueTask<RenewResult[]> RenewManyAsync(RenewCall[] calls)
    {
        if (calls.Length == 0)
        {
            return [];
        }

        BatchSenderContext.Remove(calls);
        var patience = new TimeSpan(
            Math.Clamp(calls.Min(static call => call.Ttl.Ticks) / TimeoutDivisor, 0, TimeSpan.TicksPerDay));
        var validities = Array.ConvertAll(calls, static call => call.ValidFor);
        return await _batches.RunAsync(validities, index => RenewAsync(calls[index]), admission: patience, patience);
    }

    /// <summary>Renews one lease. A failure affects only its own result.</summary>
    private async Task<RenewResult> RenewAsync(RenewCall call)
    {
        var standby = call.IsForStandby ? Standby : null;
        try
        {
            // An actor on this silo is called directly, unless the call filters have a context to judge.
            if (call.Context is null && !services.IsSuperseded && LockKey.TryParse(call.Key, out var key, out _)
                && services.Table.Limits.CheckRenewal(call.Ttl) is null
                && (standby?.Get(key) ?? services.Table.Find(key)) is { } actor)
            {
                var reply = await actor.RenewAsync(LeaseId.FromBits(call.LeaseId), call.Ttl);
                var hasMigrated = reply.Outcome == RenewOutcome.Unavailable && actor.IsOver;
                if (!hasMigrated)
                {
                    return GrainMessageMapper.Of(reply, services.Time, services.RenewalAddress);
                }
            }

            ContextEntries.Add(call.Context);
            RequestContext.Remove(RelayedCall.SourceEntry);
            var grain = standby?.GrainOf(call.Key) ?? services.Locks.Of(call.Key);
            return await grain.RenewAsync(call.LeaseId, call.Ttl);
        }
        catch (Exception error)
        {
            return NoAnswer with
            {
                Message = GrainCallErrors.CauseOf(error),
                WasFiltered = !GrainCallErrors.IsOutage(error),
            };
        }
    }
}

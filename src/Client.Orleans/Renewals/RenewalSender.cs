using LockActors.Contracts;

namespace LockActors.Client.Orleans;

/// <summary>Sends one renewal to its lock grain, and a batch to a silo. The <see cref="LockRouter"/> finds the way of
/// both.</summary>
internal sealed class RenewalSender(OrleansTransport transport, TimeProvider time)
{
    private readonly RenewalDetours _withoutRelays = new(time);

    /// <inheritdoc cref="RenewalDetours.HasRenewalGrains"/>
    public bool HasRenewalGrains => _withoutRelays.HasRenewalGrains;

    public static RenewCall CallOf(LeaseRenewal renewal, Dictionary<string, object>? entries, TimeSpan now) => new()
    {
        Key = renewal.Key.Value,
        LeaseId = renewal.Lease.ToBits(),
        Ttl = renewal.Ttl,
        Context = entries,
        ValidFor = renewal.ValidUntil - now,
    };

    /// <summary>Renews one lease in the current context.</summary>
    public ValueTask<RenewResult> SendAsync(ILockGrain grain, LeaseRenewal renewal) =>
        transport.RouterOf(grain) is { AvoidsBadGateways: true }
            ? CallGrainAsync(grain, renewal)
            : _withoutRelays.SendAsync(
                renewal.Lease, () => CallGrainAsync(grain, renewal), () => BatchOneAsync(renewal));

    /// <summary>Calls a renewal grain in the current context. Only an outage is thrown.</summary>
    /// <param name="silo">The silo that probably serves the locks.</param>
    /// <returns>Null if the cluster has no such grain, or if a call filter may have rejected the call.</returns>
    public async Task<RenewResult[]?> SendBatchAsync(RenewCall[] calls, string? silo = null)
    {
        try
        {
            return await _withoutRelays.CallRenewalGrainAsync(transport.RenewalGrain, Send).ConfigureAwait(false);
        }
        catch (Exception error) when (!GrainCallErrors.IsOutage(error))
        {
            return null;
        }

        ValueTask<RenewResult[]> Send(ILockRenewalGrain grain) =>
            transport.RouterOf(grain)?.RenewManyAsync(grain, calls, silo) ?? grain.RenewManyAsync(calls);
    }

    private static Dictionary<string, object>? ResumeEntriesOf(LeaseRenewal renewal) =>
        renewal.Resume is null ? null : ResumeEncoding.EntriesOf(renewal.Resume);

    private static async ValueTask<RenewResult> CallGrainAsync(ILockGrain grain, LeaseRenewal renewal)
    {
        ContextEntries.Add(ResumeEntriesOf(renewal));
        return await grain.RenewAsync(renewal.Lease.ToBits(), renewal.Ttl).ConfigureAwait(false);
    }

    private Task<RenewResult[]?> BatchOneAsync(LeaseRenewal renewal) =>
        SendBatchAsync([CallOf(renewal, ResumeEntriesOf(renewal) ?? ContextEntries.Capture(), time.Monotonic())]);
}

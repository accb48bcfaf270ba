namespace LockActors.Client;

/// <summary>Sends renewals and confirmations of single leases.</summary>
internal static class LeaseRenewer
{
    /// <summary>Sends one renewal.</summary>
    public static ValueTask<RenewReply> RenewAsync(
        SharedClientState runtime, HeldLease lease, CancellationToken cancellationToken) =>
        runtime.Service.RenewAsync(lease.Key, lease.Id, lease.Ttl, cancellationToken);

    /// <summary>Renews or confirms a lease in the background, subject to the throttle. An exception from the service
    /// counts as no reply.</summary>
    public static async Task RunAsync(SharedClientState runtime, HeldLease lease, bool confirm)
    {
        RenewReply? reply;
        try
        {
            reply = await runtime.Throttle.RunAsync(() => SendAsync(runtime, lease, confirm)).ConfigureAwait(false);
        }
        catch (Exception error)
        {
            runtime.Log.RenewalThrew(error, lease.Key);
            reply = new RenewReply(RenewOutcome.Unavailable);
        }

        if (reply is not { } answer)
        {
            return;
        }

        if (!confirm)
        {
            ClientInstruments.OnRenewal(answer.Outcome);
        }

        lease.Apply(answer);
    }

    /// <summary>Returns null if the lease ended while the renewal was throttled.</summary>
    private static async Task<RenewReply?> SendAsync(SharedClientState runtime, HeldLease lease, bool confirm)
    {
        if (!lease.TryBeginRenewal())
        {
            return null;
        }

        return confirm
            ? await runtime.Service.ConfirmAsync(lease.Key, lease.Id).ConfigureAwait(false)
            : await RenewAsync(runtime, lease, CancellationToken.None).ConfigureAwait(false);
    }
}

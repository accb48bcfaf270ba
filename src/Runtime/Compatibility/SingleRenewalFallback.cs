namespace LockActors;

/// <summary>Renews leases individually while the remote peer does not support batch renewal.</summary>
internal sealed class SingleRenewalFallback(ILockService service, TimeProvider time)
{
    private readonly SuspendableFeature _many = new(time);

    /// <summary>Returns the current batch size.</summary>
    /// <param name="most">The batch size if the peer supports batch renewal.</param>
    public int Limit(int most) => _many.IsAvailable ? most : 1;

    /// <summary>Records that the peer lacks batch renewal, and renews the leases concurrently, one request
    /// each.</summary>
    public async ValueTask<IReadOnlyList<RenewReply>> RenewAsync(
        IReadOnlyList<LeaseRenewal> renewals, CancellationToken cancellationToken)
    {
        _many.Suspend();
        return await Task.WhenAll(renewals.Select(
            one => service.RenewAsync(one.Key, one.Lease, one.Ttl, cancellationToken).AsTask())).ConfigureAwait(false);
    }
}

namespace LockActors;

/// <summary>Renews leases one by one while the other side of a service knows no renewals of many.</summary>
internal sealed class RenewalFallback(ILockService service, TimeProvider time)
{
    private readonly PeerFeature _many = new(time);

    /// <summary>How many leases one request takes now.</summary>
    /// <param name="most">How many it takes where the other side knows renewals of many.</param>
    public int Limit(int most) => _many.MayBeThere ? most : 1;

    /// <summary>The other side does not know them: renews each by a request of its own, all at once.</summary>
    public async ValueTask<IReadOnlyList<RenewReply>> RenewAsync(
        IReadOnlyList<LeaseRenewal> renewals, CancellationToken cancellationToken)
    {
        _many.IsMissing();
        return await Task.WhenAll(renewals.Select(
            one => service.RenewAsync(one.Key, one.Lease, one.Ttl, cancellationToken).AsTask())).ConfigureAwait(false);
    }
}

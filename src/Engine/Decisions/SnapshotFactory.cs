namespace LockActors.Engine;

/// <summary>Builds the snapshots of holders and waiters that operators see.</summary>
internal static class SnapshotFactory
{
    public static HolderSnapshot Of(Holder holder, LockMode mode, bool isCached, TimeSpan now) => new()
    {
        Name = NameOf(holder.Name, holder.Request),
        ApiKeyName = holder.ApiKeyName,
        TraceId = holder.TraceId,
        Silo = holder.Silo,
        Token = holder.Token,
        Mode = mode,
        Permits = mode == LockMode.Semaphore ? holder.Lease.Permits : 0,
        HoldCount = holder.Count,
        Kept = isCached,
        WaitsFor = holder.Awaits?.At(now).Select(static awaited => awaited.Key).Distinct().ToArray() ?? [],
        Ttl = holder.Ttl,
        HeldFor = now - holder.GrantedAt,
        ExpiresIn = holder.Deadline - now,
        Confirmed = !holder.Grant.IsProvisional,
    };

    public static WaiterSnapshot Of(Waiter waiter, int position, TimeSpan now) => new()
    {
        Position = position,
        Name = NameOf(waiter.Request.Holder, waiter.Id),
        Mode = DecisionExtensions.ModeOf(waiter.Request),
        Permits = waiter.Request.Mode == LockMode.Semaphore ? waiter.Request.Permits : 0,
        WaitedFor = now - waiter.Since,
        WaitLeft = waiter.WaitUntil > now && !waiter.NoWait ? waiter.WaitUntil - now : TimeSpan.Zero,
        Connected = !waiter.IsDisconnected,
    };

    /// <summary>Adds the leases that other processes granted to a snapshot. Each is shown as one holder, which
    /// represents all holders in that process.</summary>
    public static LockSnapshot WithOthers(LockSnapshot here, RestoredLease[] others, in Lease own, Moment now)
    {
        if (others.Length == 0 || own is { Epoch.Exists: true, IsUnclaimed: false })
        {
            return here;
        }

        var holders = here.Holders.ToList();
        foreach (var lease in others)
        {
            if (!own.IsStoredAs(lease.Lease) || here.Holder is not { } found)
            {
                holders.Add(Of(lease, now));
            }
            else if (here.HolderCount == 1 && own is { State: LeaseState.Recovered, KnowsAllHolders: false })
            {
                // It may have been renewed elsewhere.
                holders[0] = found with { ExpiresIn = Later(found.ExpiresIn, lease.Left), Permits = lease.Permits };
            }
        }

        var count = here.HolderCount + holders.Count - here.Holders.Count;
        holders = [.. holders.OrderByDescending(static holder => holder.HeldFor)];
        return here with
        {
            State = LockState.Held,
            Holder = holders[0],
            Holders = holders,
            HolderCount = count,
            IsHeldElsewhere = here.Holder is null || here.IsHeldElsewhere,
        };
    }

    public static string NameOf(HolderName holder, RequestId request) => holder.IsNone ? $"{request}" : holder.Value;

    public static HolderSnapshot Of(RestoredLease lease, Moment now) => new()
    {
        Name = lease.Holder.IsNone && lease.Lease.IsOfGroup
            ? $"lock service {lease.Lease.Service:x8}"
            : NameOf(lease.Holder, lease.Request),
        Token = lease.Token,
        Mode = lease.Mode,
        Permits = lease.Permits,
        Ttl = lease.Left,
        HeldFor = FencingTokenSource.AgeOf(lease.Token, now),
        ExpiresIn = lease.Left,
    };
}

using StackExchange.Redis;

namespace LockActors.Redis;

/// <summary>Holds new leases back until the grace period of their server is over. A Redis outside a quorum has no other
/// master that knows what it lost; only the holders do.</summary>
/// <param name="monitor">Knows the grace periods.</param>
internal sealed class GracePeriodGuard(RedisMaster master, RestartMonitor monitor, TimeProvider time) : IRestartGuard
{
    /// <summary>The longest time for which a request waits. If more of the grace period is left, or it has been
    /// extended, the request fails with the reason.</summary>
    private static readonly TimeSpan MaxDelay = TimeSpan.FromSeconds(3);

    private static readonly TimeSpan SearchStep = TimeSpan.FromMilliseconds(20);

    public RestartMonitor Monitor => monitor;

    /// <inheritdoc cref="RedisLeaseOptions.RealClock"/>
    public TimeProvider? RealClock { get; init; }

    /// <summary>The longest remaining grace period of any shard, as far as is known.</summary>
    public TimeSpan AdmitsIn(ServerInfo info) => monitor.Periods.All.Max(static grace => grace.Left() ?? TimeSpan.Zero);

    public void OnConnected(bool isUp) => monitor.Invalidate();

    /// <summary>An abandoned connection is ignored, because the server behind it has not changed.</summary>
    public void Invalidate(ServerChangeSignal change)
    {
        if (change != ServerChangeSignal.Abandoned)
        {
            monitor.Invalidate();
        }
    }

    public void OnEnded(LeaseCall call)
    {
    }

    public void Dispose() => monitor.Dispose();

    /// <summary>Whether the server of a key is known to be in its grace period.</summary>
    public bool IsInGracePeriod(RedisKey key) =>
        monitor.Periods.Of(key) is { IsOver: false } grace && grace.Left() > TimeSpan.Zero;

    /// <summary>Whether the server of a key has been probed since it may last have changed.</summary>
    public bool IsServerKnown(RedisKey key) => monitor.Periods.Of(key) is { IsOver: true } or { IsKnown: true };

    /// <summary>Probes the key's server now, instead of at the next poll.</summary>
    public Task ProbeAsync(RedisKey key, TimeSpan timeout) =>
        monitor.ProbeAsync(monitor.Periods.Of(key)).WaitAsync(timeout, time);

    /// <summary>Probes the key's server if necessary, and returns whether it is in its grace period; null after the
    /// timeout.</summary>
    public async ValueTask<bool?> IsInGracePeriodAsync(RedisKey key, TimeSpan timeout)
    {
        var until = time.Monotonic() + timeout;
        while (true)
        {
            var grace = monitor.Periods.Of(key);
            if (grace.Left() is { } left && (left > TimeSpan.Zero || grace.AdmitsLeases))
            {
                return left > TimeSpan.Zero;
            }

            var probe = monitor.ProbeAsync(grace);
            var rest = until - time.Monotonic();
            if (rest > TimeSpan.Zero)
            {
                await probe.WaitAsync(rest, time).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }

            if (!probe.IsCompletedSuccessfully)
            {
                return null;
            }
        }
    }

    /// <summary>Holds back a call that writes a new lease, or removes one that may have lost holders, until its server
    /// accepts it. One that admits a holder waits only until its server is known. Other calls pass.</summary>
    public void Admit(LeaseCall call)
    {
        if (!call.Command.NeedsKnownServer)
        {
            master.Send(call);
            return;
        }

        var grace = PeriodOf(call);
        call.Generation = grace.Generation;
        if ((master.Check.HidesMarker && !call.Command.NeedsAllHolders) || !TrySend(call, grace))
        {
            master.Follow(call, SendInTimeAsync(call));
        }
    }

    /// <summary>Withdraws a call that waited for its connection, if the server may have changed meanwhile.</summary>
    public bool TryWithdraw(LeaseCall call)
    {
        if (!call.Command.Places || PeriodOf(call).AdmitsLeases)
        {
            return false;
        }

        master.Follow(call, SendInTimeAsync(call));
        return true;
    }

    public void Readmit(LeaseCall call, bool missedMarker)
    {
        if (!call.Command.NeedsKnownServer)
        {
            master.Send(call);
            return;
        }

        var grace = PeriodOf(call);
        if (call.Generation == grace.Generation || (missedMarker && call.Marker == grace.Expected && grace.IsKnown))
        {
            monitor.Invalidate(grace);
        }

        // A server that keeps losing its scripts gets the script's text with the call.
        call.Generation = null;
        master.Follow(call, SendInTimeAsync(call, missedMarker ? call.Marker : null));
    }

    private GracePeriod PeriodOf(LeaseCall call) => monitor.Periods.Of(call.Command.Keys[0]);

    private bool TrySend(LeaseCall call, GracePeriod grace)
    {
        // The marker is read first. A marker that is newer than the check would let the call into a new grace period.
        call.Marker = grace.Expected;
        if (!(call.Command.Places ? grace.AdmitsLeases : grace.IsConfirmedOver))
        {
            return false;
        }

        master.Send(call);
        return true;
    }

    /// <summary>Probes the server before a call. A master that was demoted while this process was idle does not fail
    /// the call, because a poll would have found its successor by now.</summary>
    private async Task ProbeForAsync(LeaseCall call)
    {
        var grace = PeriodOf(call);
        var wasIdle = grace is { IsUnwatched: true, IsKnown: true };
        try
        {
            await monitor.ProbeAsync(grace).ConfigureAwait(false);
        }
        catch (Exception error) when (wasIdle && RedisErrorParser.IsOfReplica(error))
        {
            monitor.Invalidate(grace);
            while (!call.IsOver && !PeriodOf(call).IsKnown)
            {
                await Task.Delay(SearchStep, time).ConfigureAwait(false);
            }
        }
    }

    private async Task SendInTimeAsync(LeaseCall call, RestartMarker? missed = null)
    {
        master.SetTimeout(call, call.Timeout);
        if (missed is not null && monitor.Periods.IsCluster
            && !await monitor.Topology.RefreshFromMasterAsync(call.Connection!, PeriodOf(call)).ConfigureAwait(false))
        {
            // The slot of the lock or that of the marker may have moved, so the script must go on comparing.
            missed = null;
        }

        if (master.Check.HidesMarker)
        {
            // The call's own script would not notice that the data was lost since the last poll.
            await ProbeForAsync(call).ConfigureAwait(false);
        }

        while (!call.IsOver)
        {
            var grace = PeriodOf(call);
            if (grace.Left() is not { } left || (left == TimeSpan.Zero && !grace.AdmitsLeases))
            {
                await ProbeForAsync(call).ConfigureAwait(false);
            }
            else if (left > TimeSpan.Zero && call.Command.AdmitsHolder)
            {
                // A batch compares only one marker, and the current one would let its new leases into the grace period.
                call.Marker = null;
                call.HasMetGracePeriod = true;
                master.Send(call);
                return;
            }
            else if (left > MaxDelay || grace.IsExtended || (left > TimeSpan.Zero && !call.Command.Places))
            {
                // A removal never waits, because the restore of its key may be queued behind it.
                master.End(call, MasterReply.Unanswered(left > grace.RegularLeft + MaxDelay || grace.IsExtended
                    ? GracePeriod.DescribeExtended(master.Name, left)
                    : GracePeriod.Describe(master.Name, left)));
            }
            else if (left > TimeSpan.Zero)
            {
                // The lease's TTL counts from before the request, so the actor is made to ask again, with a new token.
                // A delay drops fractions of a millisecond, for which the actor would ask again without a pause.
                var delay = TimeSpan.FromMilliseconds(Math.Ceiling(left.TotalMilliseconds));

                // The delay bounds the call. After a pause of the process, a timeout could fire first and blame Redis.
                master.ClearTimeout(call);
                await (RealClock is { } real ? grace.WaitOnEitherClockAsync(real) : Task.Delay(delay, time))
                    .ConfigureAwait(false);
                master.End(call, new MasterReply(MasterResultCode.FenceTooLow, Fence: call.Command.Token));
            }
            else
            {
                grace.DropIfUnchanged(missed);
                if (TrySend(call, grace))
                {
                    return;
                }
            }
        }
    }
}

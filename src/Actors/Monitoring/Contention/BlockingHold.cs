using LockActors.Engine;
using LockActors.Monitoring;

namespace LockActors.Actors.Monitoring;

/// <summary>One hold, with the waiting that it has caused so far. The default value stands for no holder.</summary>
internal struct BlockingHold(HolderName name, RequestId request, TimeSpan grantedAt, string? traceId, string? silo)
{
    /// <summary>Keeps the numbers that clients report from overflowing.</summary>
    private const int MaxFailed = 100_000_000;

    private static readonly TimeSpan NotableHold = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan NotableWaiting = TimeSpan.FromMilliseconds(250);

    private int _waiters;
    private int _failed;
    private int _failedInReports;
    private TimeSpan _caused;

    public bool Exists { get; } = true;

    public readonly HolderName Name => name;

    public readonly TimeSpan GrantedAt => grantedAt;

    public readonly string? TraceId => traceId;

    public readonly string DisplayName => Exists ? SnapshotFactory.NameOf(name, request) : HolderGroup.Unknown;

    public static BlockingHold Of(Holder holder) =>
        new(holder.Name, holder.Request, holder.GrantedAt, holder.TraceId, holder.Silo);

    public static BlockingHold Of(in Fact end, Moment now) =>
        new(end.Holder, end.Request, now.Monotonic - end.Lasted, end.TraceId, end.Silo);

    /// <summary>Its request and token can change, by a re-entry or an upgrade.</summary>
    public readonly bool IsOf(HolderName holder, TimeSpan since) => Exists && since == grantedAt && holder == name;

    public void OnWaited(int callers, TimeSpan time)
    {
        _waiters = Math.Max(_waiters, _failed + callers);
        _caused += time * callers;
    }

    /// <summary>Adds waiting time without counting its callers, whose number may be out of date.</summary>
    public void AddWaiting(TimeSpan waited) => _caused += waited;

    public void OnWaiterFailed() => _waiters = Math.Max(_waiters, ++_failed);

    /// <summary>Counts the callers of a client's report. They may include some whose failure was counted while the
    /// report was on its way, so only reported failures are added to them.</summary>
    public void OnReport(int callers, int failed)
    {
        failed = Math.Min(failed, MaxFailed - _failedInReports);
        _failedInReports += failed;
        _failed += failed;
        _waiters = Math.Max(_waiters, Math.Max(_failed, _failedInReports + callers));
    }

    /// <returns>Null if the hold was short and harmless.</returns>
    public readonly ContentionIncident? ToIncident(LockKey key, Moment now)
    {
        var held = now.Monotonic - grantedAt;
        return !Exists || (held < NotableHold && _caused < NotableWaiting && _failed == 0) ? null : new()
        {
            Key = key.Value,
            At = DateTimeOffset.UnixEpoch.AddMicroseconds(now.UnixMicroseconds) - held,
            Holder = DisplayName,
            HolderSilo = silo,
            TraceId = traceId,
            HeldFor = held,
            Waiters = _waiters,
            Failed = _failed,
            WaitCaused = _caused,
        };
    }
}

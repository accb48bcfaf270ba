using LockActors.Actors;
using LockActors.Engine;
using LockActors.Redis;

namespace LockActors.Simulation.Stores;

/// <summary>A connection to the <see cref="ModelRedis"/>, with the real <see cref="GracePeriod"/>. It notices a
/// data loss as it would a flush: at a poll, or when it writes a new lease or a new holder.</summary>
internal sealed class RedisConnection : ILeaseStore, IDetectsDataLoss, IHasGracePeriod
{
    public static readonly TimeSpan GracePeriodLength = TimeSpan.FromSeconds(3);

    private static readonly TimeSpan Poll = TimeSpan.FromSeconds(1);

    private readonly ModelRedis _redis;
    private readonly IStoreLink _link;
    private readonly GracePeriod _grace;
    private readonly GracePeriodExtender _extender = new(GracePeriodLength);

    public RedisConnection(ModelRedis redis, IStoreLink link, TimeSpan firstPoll)
    {
        _redis = redis;
        _link = link;
        _grace = new("lock:", GracePeriodLength, link.Node);
        link.Node.CreateTimer(_ => _ = ProbeAsync(), null, firstPoll, Poll);
    }

    public event Action? MayHaveForgotten;

    public event Action<DataLoss>? DataLost;

    public bool IsDurable => true;

    public bool RecordsHolders => true;

    public bool PlacesUnseen { get; init; } = true;

    public ValueTask<StoreReply> PlaceAsync(LockKey key, StoreEffect effect) => WriteIfAdmittedAsync(key, effect);

    public ValueTask<StoreReply> ReplaceAsync(LockKey key, StoreEffect effect) => WriteIfAdmittedAsync(key, effect);

    /// <summary>A refused renewal or a missing lease causes a probe, and the renewal is repeated if that finds a grace
    /// period. The lease then replaces one with a lower token, and is restored even if it has expired or was removed
    /// since the loss.</summary>
    public async ValueTask<StoreReply> ExtendAsync(LockKey key, StoreEffect effect)
    {
        var (wasMissing, reclaims, hasMissedMarker) = (false, false, false);
        var reply = await _link.CallAsync(() =>
        {
            var found = _redis[key].Load(_redis.Now);
            var isOlder = found.Lease?.Token < effect.Token
                && !(effect.Lease.IsOfGroup && found.Lease.Lease.IsSameGroup(effect.Lease))
                && (found.Fence < effect.Token || (found.Lease.Lease.IsOfGroup && !MayBeUndoneUpgrade(effect, found)));
            reclaims = Reclaims(effect);
            if (isOlder && reclaims)
            {
                _redis[key].LoseData(withFence: true);
            }

            wasMissing = found.Lease is null;
            hasMissedMarker = effect.ServesGrant && _redis.Marker != _grace.Marker;
            return _redis.Apply(_link.Node, key, effect, reclaims);
        });
        var isRefusedEarly = reply.Outcome == StoreOutcome.Refused && effect.Ttl > TimeSpan.Zero && !reclaims;
        if ((wasMissing || isRefusedEarly || hasMissedMarker) && !await ProbeAsync())
        {
            return StoreReply.Failed;
        }

        return isRefusedEarly && Reclaims(effect) ? await ExtendAsync(key, effect)
            : _grace.Left() > TimeSpan.Zero && effect.Ttl > TimeSpan.Zero ? reply.InGracePeriod(effect)
            : reply;
    }

    public async ValueTask<StoreReply> RemoveAsync(LockKey key, StoreEffect effect)
    {
        var reply = effect.MustExist
            ? await WriteIfAdmittedAsync(key, effect)
            : await _link.CallAsync(() => _redis.Apply(_link.Node, key, effect));
        if (effect.IsRevoke && reply.Outcome == StoreOutcome.Done)
        {
            // A process repeats its revokes after a data loss.
            MayHaveForgotten += () => _ = _link.CallAsync(() => _redis.RepeatRevoke(_link.Node, key, effect));
        }

        return reply;
    }

    public ValueTask<StoredState> LoadAsync(LockKey key) => new(_link.CallAsync(() => _redis.Load(_link.Node, key)));

    public IDisposable? WatchOutside(LockKey key, Action onFreed) => null;

    public IDisposable? ExtendGracePeriod() => _extender.Begin();

    public ValueTask<bool> ProbeAsync(LockKey key) => new(ProbeAsync());

    public async ValueTask<bool> ReachesAsync(string serverId) =>
        await ProbeAsync() && RestartProbeResult.ServerIdOf(_grace.Marker) == serverId;

    private static bool MayBeUndoneUpgrade(in StoreEffect effect, in StoredState found) =>
        !effect.IsGrantedExclusive && effect.Lease.IsIn(found.Lease!.Lease);

    private bool Reclaims(in StoreEffect effect) =>
        _grace.Left() > TimeSpan.Zero && effect is { Ttl.Ticks: > 0, MustExist: false };

    private async ValueTask<StoreReply> WriteIfAdmittedAsync(LockKey key, StoreEffect effect)
    {
        if (_grace.Left() is not { Ticks: > 0 } && !_grace.AdmitsLeases)
        {
            await ProbeAsync();
        }

        var admittedBy = _grace.AdmitsLeases ? _grace.Marker : "none";
        return await _link.CallAsync(
            () => _redis.Marker == admittedBy ? _redis.Apply(_link.Node, key, effect) : StoreReply.Failed);
    }

    private async Task<bool> ProbeAsync()
    {
        var limit = new[] { _extender.Limit, _grace.AnnouncedLength }.Max();
        var certainFor = _grace.Loss?.CertainFor ?? default;
        var mayWriteMarker = _grace.MayWriteMarker;
        var (lacksMarker, report) = await _link.CallAsync<(bool, RestartProbeResult?)>(
            () => _redis.Marker is null && !mayWriteMarker ? (true, null) : (false, _redis.Probe(limit, certainFor)));
        if (lacksMarker)
        {
            _grace.OnMarkerMissing();
            return await ProbeAsync();
        }

        if (report is null)
        {
            return false;
        }

        if (_grace.DetectLoss(report, _grace.Generation) is { } loss)
        {
            _redis.Note($"{_link.Node} notices the data loss");
            DataLost?.Invoke(loss);
        }

        if (_grace.Update(report, _grace.Generation))
        {
            MayHaveForgotten?.Invoke();
        }

        return true;
    }
}

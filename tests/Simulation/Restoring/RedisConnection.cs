using LockActors.Actors;
using LockActors.Engine;
using LockActors.Redis;

namespace LockActors.Simulation.Restoring;

/// <summary>A silo's connection to the <see cref="ModelRedis"/>, with the real <see cref="GracePeriod"/>. It notices a
/// data loss as it would a flush: at a poll, or when it writes a new lease.</summary>
internal sealed class RedisConnection : ILeaseStore, IDetectsDataLoss, IHasGracePeriod
{
    private static readonly TimeSpan Poll = TimeSpan.FromSeconds(1);

    private readonly RestoreSimulation _run;
    private readonly Node _silo;
    private readonly GracePeriod _grace;
    private readonly GracePeriodExtender _extender = new(RestoreSimulation.GracePeriod);

    public RedisConnection(RestoreSimulation run, Node silo)
    {
        _run = run;
        _silo = silo;
        _grace = new("lock:", RestoreSimulation.GracePeriod, silo);
        silo.CreateTimer(_ => _ = ProbeAsync(), null, run.Simulator.Between(0, 1), Poll);
    }

    public event Action? MayHaveForgotten;

    public event Action<DataLoss>? DataLost;

    public bool IsCut { get; set; }

    public bool IsDurable => true;

    public bool RecordsHolders => true;

    public bool PlacesUnseen => true;

    private ModelRedis Redis => _run.Redis;

    public ValueTask<StoreReply> PlaceAsync(LockKey key, StoreEffect effect) => GrantAsync(key, effect);

    public ValueTask<StoreReply> ReplaceAsync(LockKey key, StoreEffect effect) => GrantAsync(key, effect);

    /// <summary>A lease that was missing causes a probe. In a grace period, it replaces one with a lower token,
    /// and is restored even if it has expired or was removed since the loss.</summary>
    public async ValueTask<StoreReply> ExtendAsync(LockKey key, StoreEffect effect)
    {
        var wasMissing = false;
        var reply = await CallAsync(() =>
        {
            var found = Redis[key].Load(_run.Simulator.Now);
            var isOlder = found.Lease?.Token < effect.Token
                && !(effect.Lease.IsOfGroup && found.Lease.Lease.IsSameGroup(effect.Lease))
                && (found.Lease.Lease.IsOfGroup || found.Fence < effect.Token);
            var reclaims = _grace.Left() > TimeSpan.Zero && effect is { Ttl.Ticks: > 0, MustExist: false };
            if (isOlder && reclaims)
            {
                Redis[key].LoseData(withFence: true);
            }

            wasMissing = found.Lease is null;
            return Apply(key, effect, reclaims);
        });
        return wasMissing && !await ProbeAsync() ? StoreReply.Failed : reply;
    }

    public ValueTask<StoreReply> RemoveAsync(LockKey key, StoreEffect effect) =>
        new(CallAsync(() => Apply(key, effect)));

    public ValueTask<StoredState> LoadAsync(LockKey key) => new(CallAsync(() =>
    {
        var state = Redis[key].Load(_run.Simulator.Now);
        _run.Trail?.Add($"    {key}: {_silo} loads {NameOf(state.Lease?.Lease ?? default)}");
        return state;
    }));

    public IDisposable? WatchOutside(LockKey key, Action onFreed) => null;

    public IDisposable? ExtendGracePeriod() => _extender.Begin();

    public ValueTask<bool> ProbeAsync(LockKey key) => new(ProbeAsync());

    public async ValueTask<bool> ReachesAsync(string serverId) =>
        await ProbeAsync() && RestartProbeResult.ServerIdOf(_grace.Marker) == serverId;

    private static string NameOf(LeaseId lease) => lease.IsNone ? "no lease" : $"{lease.ToBits():N}"[8..20];

    private async ValueTask<StoreReply> GrantAsync(LockKey key, StoreEffect effect)
    {
        if (_grace.Left() is not { Ticks: > 0 } && !_grace.AdmitsLeases)
        {
            await ProbeAsync();
        }

        var admittedBy = _grace.AdmitsLeases ? _grace.Marker : "none";
        return await CallAsync(() => Redis.Marker == admittedBy ? Apply(key, effect) : StoreReply.Failed);
    }

    private async Task<bool> ProbeAsync()
    {
        var limit = new[] { _extender.Limit, _grace.AnnouncedLength }.Max();
        var certainFor = _grace.Loss?.CertainFor ?? default;
        var mayWriteMarker = _grace.MayWriteMarker;
        var (lacksMarker, report) = await CallAsync<(bool, RestartProbeResult?)>(
            () => Redis.Marker is null && !mayWriteMarker ? (true, null) : (false, Redis.Probe(limit, certainFor)));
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
            _run.Trail?.Add($"{_silo} notices the data loss");
            DataLost?.Invoke(loss);
        }

        if (_grace.Update(report, _grace.Generation))
        {
            MayHaveForgotten?.Invoke();
        }

        return true;
    }

    private StoreReply Apply(LockKey key, in StoreEffect effect, bool reclaims = false)
    {
        var now = _run.Simulator.Now;
        var reply = reclaims ? Redis[key].ExtendInGracePeriod(effect, now) : Redis[key].Apply(effect, now);
        _run.Trail?.Add(
            $"    {key}: {_silo} {effect.Verb} {NameOf(effect.Lease)}, token {effect.Token.Value % 1_000_000}"
            + $" for {effect.Ttl.TotalSeconds:F1} s => {reply.Outcome} {reply.Refusal.Kind}");
        return reply;
    }

    /// <returns>The default value if the call fails.</returns>
    private Task<T> CallAsync<T>(Func<T> call)
    {
        var answer = new TaskCompletionSource<T>();
        _run.Simulator.After(RestoreSimulation.StoreLatency, () =>
        {
            var fails = IsCut || Redis.IsDown;
            var result = fails ? default! : call();
            _silo.After(fails ? Poll / 4 : RestoreSimulation.StoreLatency, () => answer.SetResult(result));
        });
        return answer.Task;
    }
}

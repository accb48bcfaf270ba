using LockActors.Actors;
using LockActors.Engine;
using LockActors.Redis;
using LockActors.TestKit;

namespace LockActors.Simulation.Stores;

/// <summary>One Redis without persistence, with the marker and the extension key of <c>probe-server.lua</c>.</summary>
internal sealed class ModelRedis(Simulator simulator, Trail? trail, TrailFormatter formatter)
{
    private readonly Dictionary<LockKey, SimLeaseStore> _keys = [];
    private readonly Dictionary<LockKey, LaggingCopy<SimLeaseStore>> _replica = [];
    private readonly HashSet<LockKey> _unwrittenSinceFailover = [];
    private TimeSpan _since;
    private TimeSpan _extendedUntil;
    private int _lastProlongedLoss;

    /// <summary>Raised for each write that has taken effect.</summary>
    public event Action<StoreEffect>? Written;

    /// <summary>Raised with the address of a process whose cached lease another process wants.</summary>
    public event Action<ushort, LockKey>? Wanted;

    public TimeSpan Now => simulator.Now;

    /// <summary>Whether it reserves permits and their tokens. It has one lease, so no other service competes for them.
    /// </summary>
    public bool CountsPermits { get; init; }

    /// <summary>How many writes of each key its replica lacks.</summary>
    public int ReplicationLag { get; init; } = 1;

    public bool IsDown { get; set; }

    public int Losses { get; private set; }

    public int ProlongedLosses { get; private set; }

    /// <summary>Null until the first probe after a loss.</summary>
    public string? Marker { get; private set; }

    public bool IsInGracePeriod =>
        Losses > 0 && (Marker is null || Now < _since + RedisConnection.GracePeriodLength || Now < _extendedUntil);

    public SimLeaseStore this[LockKey key] => _keys.TryGetValue(key, out var leases) ? leases : _keys[key] = new();

    public StoredState Load(Node process, LockKey key)
    {
        trail?.Add($"    {key}: {process} loads {Describe(key)}");
        return Read(key);
    }

    public StoredState Read(LockKey key)
    {
        var state = this[key].Load(Now);
        return _unwrittenSinceFailover.Contains(key) && state.Lease is { Lease.IsOfGroup: true } shared
            ? new(IsKnown: true, shared with { MayHaveEnded = true }, state.Fence)
            : state;
    }

    /// <param name="reclaims">Whether it is an extension in a grace period.</param>
    public StoreReply Apply(Node process, LockKey key, in StoreEffect effect, bool reclaims = false)
    {
        var before = this[key].Copy();
        var reply = CountsPermits && effect is { Lease.IsOfSemaphore: true, Permits: > 0 }
            ? Reserve(this[key], effect, reclaims)
            : Write(this[key], effect, reclaims);
        var isCheck = effect is { Verb: StoreVerb.Extend, Ttl.Ticks: 0 };
        if (reply.Outcome == StoreOutcome.Done && !isCheck)
        {
            _replica.TryAdd(key, new(ReplicationLag, before));
            _replica[key].OnWritten(before);
            _unwrittenSinceFailover.Remove(key);
            Written?.Invoke(effect);
        }

        trail?.Add(
            $"    {key}: {process} {formatter.Format(effect)} => {reply.Outcome}"
            + $"{(reply.Outcome == StoreOutcome.Refused ? $" {reply.Refusal.Kind}" : "")}; now {Describe(key)}");
        var tag = this[key].LeaseAt(Now).Tag;
        if (tag.MayBeIdle
            && (isCheck || reply is { Outcome: StoreOutcome.Refused, Refusal.Kind: StoreRefusalKind.HeldByOther }))
        {
            Wanted?.Invoke(tag.Address, key);
            return reply with { Refusal = reply.Refusal with { Tag = tag } };
        }

        return reply;
    }

    /// <summary>Removes a revoked lease that has come back, or keeps it from being restored.</summary>
    public StoreReply RepeatRevoke(Node process, LockKey key, in StoreEffect revoke)
    {
        this[key].BarRestoreOf(revoke.Token, Now);
        var stored = this[key].Load(Now).Lease;
        return Apply(process, key, stored?.Token == revoke.Token ? revoke with { Lease = stored.Lease } : revoke);
    }

    public void Note(string text) => trail?.Add(text);

    /// <summary>Continues with a replica that lacks the last writes of each key.</summary>
    public void FailOver()
    {
        var replica = _replica.ToList();
        RestartEmpty();
        foreach (var (key, copy) in replica)
        {
            _keys[key] = copy.Data;
            _replica[key] = new(ReplicationLag, copy.Data.Copy());
            _unwrittenSinceFailover.Add(key);
        }
    }

    public void RestartEmpty()
    {
        _keys.Clear();
        _replica.Clear();
        _extendedUntil = default;
        Marker = null;
        IsDown = false;
        Losses++;
    }

    /// <param name="limit">The total length to which the caller extends the grace period.</param>
    /// <param name="certainFor">For how long it must last in any case.</param>
    public RestartProbeResult Probe(TimeSpan limit, TimeSpan certainFor)
    {
        var now = simulator.Now;
        if (Marker is null)
        {
            _since = now;
            Marker = $"run{Losses} {now.Ticks}";
        }

        var wanted = new[] { now + GracePeriodExtender.Step, _since + limit }.Min();
        wanted = new[] { wanted, now + certainFor }.Max();
        if (wanted > now && wanted > _extendedUntil)
        {
            _extendedUntil = wanted;
            ProlongedLosses += _lastProlongedLoss == Losses ? 0 : 1;
            _lastProlongedLoss = Losses;
        }

        return new(Marker, now - _since, Uptime: null, ShowsFailovers: true)
        {
            ExtendedFor = new(Math.Clamp((_extendedUntil - now).Ticks, 0, GracePeriodExtender.Step.Ticks)),
        };
    }

    /// <summary>The script of a single Redis also replaces a lease that is missing.</summary>
    private StoreReply Write(SimLeaseStore stored, in StoreEffect effect, bool reclaims)
    {
        if (reclaims)
        {
            return stored.ExtendInGracePeriod(effect, Now);
        }

        var places = CountsPermits && effect.Verb == StoreVerb.Replace && stored.LeaseAt(Now).IsNone;
        return stored.Apply(places ? effect with { Verb = StoreVerb.Place } : effect, Now);
    }

    /// <summary>Writes a semaphore's lease with the permits of its whole batch, or in a grace period with the permits
    /// in use. It records the batch only with the tokens that the write has proposed.</summary>
    private StoreReply Reserve(SimLeaseStore stored, in StoreEffect effect, bool reclaims)
    {
        var recordsBatch = effect.Batch?.Journal is not null && !reclaims && stored.Fence <= effect.Fence.Value;
        var reply = Write(stored, recordsBatch ? effect with { Journal = effect.Batch!.Journal } : effect, reclaims);
        var permits = reclaims ? effect.PermitsInUse : effect.Batch?.Quotas.Last() ?? effect.Permits;
        return reply.Outcome == StoreOutcome.Done ? reply with { Permits = permits, Fence = new(stored.Fence) } : reply;
    }

    private string Describe(LockKey key) => this[key].Load(Now).Lease is { } lease
        ? $"epoch {lease.TokenBlock} {formatter.Format(lease)}"
        : $"free, fencing counter {this[key].Fence}";
}

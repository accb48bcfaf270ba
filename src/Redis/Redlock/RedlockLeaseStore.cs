using LockActors.Actors;
using LockActors.Monitoring;
using Microsoft.Extensions.Logging;

namespace LockActors.Redis.Redlock;

/// <summary>Stores leases on a majority of independent Redis masters (Redlock), with fencing tokens.</summary>
/// <remarks>A change counts if a majority makes it within the lease's TTL. The actor proposes a token, and every master
/// with an equal or higher counter refuses it. A grant therefore needs a majority that stored the token, and tokens
/// never decrease. docs/SAFETY.md states the guarantees, and when only fencing protects a resource.</remarks>
internal sealed partial class RedlockLeaseStore
    : ILeaseStore, ILeaseStoreHealth, IHasKeyPrefix, ISharedStore, IHasThirdPartyKeys, IAsyncDisposable, IDisposable
{
    /// <summary>The advice in the error for recently started masters, which a new installation need not wait
    /// for.</summary>
    private const string NewInstallationHint =
        ". Masters that were started empty together with this service have forgotten nothing: let them "
        + "vote with YoungMasters = Allow (--redis-young allow)";

    /// <summary>How long disposal waits for the cleanup of failed rounds.</summary>
    private static readonly TimeSpan LongestDrain = TimeSpan.FromSeconds(1);

    private readonly RedisLeaseOptions _options;
    private readonly RedisCommands _commands;
    private readonly RedisMaster[] _masters;
    private readonly QuorumGuard[] _voters;
    private readonly RedlockCleanup _cleanup;
    private readonly RedlockContention _contention;
    private readonly TimeProvider _time;
    private readonly WriteProbe _probe;
    private readonly ILogger _log;
    private readonly Action<RedlockRound, int, MasterReply> _heal;

    public RedlockLeaseStore(RedisLeaseOptions options, TimeProvider time, ILogger log)
    {
        _options = options;
        _time = time;
        _log = log;
        _heal = Heal;
        _connecting = new Lazy<Task>(ConnectAsync);
        _commands = new RedisCommands(options);
        _probe = new WriteProbe(time);
        _cleanup = new RedlockCleanup(_commands, time, log);
        var members = new QuorumMembers(
            options.YoungMasters == YoungMasters.Exclude ? options.MaxTtl : TimeSpan.Zero,
            new MaxTtlRecord(options, log));
        _masters = [.. options.Sources(time).Select(source => new RedisMaster(source, options, time, log, members))];
        _voters = [.. _masters.Select(static master => (QuorumGuard)master.Guard!)];
        _contention = new RedlockContention(_commands, _masters.Length, time);
        Listing = new RedisListing(_masters, states => Judge(states, _masters.Length), options, time);
        if (_masters.Length % 2 == 0)
        {
            log.EvenMasters(_masters.Length, _masters.Length - 1);
        }
    }

    public IStoreListing Listing { get; }

    public ThirdPartyKeys ThirdPartyKeys => new(_masters, _options, _time);

    public bool IsDurable => true;

    public bool PlacesUnseen => true;

    public TimeSpan Linger => _options.Linger;

    /// <summary>A restarted master votes again after <c>MaxTtl</c>, so no lease may last longer.</summary>
    public TimeSpan LongestTtl =>
        _options.YoungMasters == YoungMasters.Exclude ? _options.MaxTtl : TimeSpan.MaxValue;

    public ValueTask<string?> CheckAsync(LockKey spare) => _probe.RunAsync(PlaceAsync, spare);

    public IDisposable? WatchOutside(LockKey key, Action onFreed) => null;

    public string Kind => "redlock";

    public string KeyPrefix => _options.KeyPrefix;

    private int Majority => (_masters.Length / 2) + 1;

    public async ValueTask<IReadOnlyList<StoreMaster>> AskAsync(CancellationToken cancellationToken = default) =>
        await Task.WhenAll(_masters.Select(master => MasterHealth.ReadAsync(master, _options.CommandTimeout, _time)))
            .WaitAsync(cancellationToken).ConfigureAwait(false);

    public async ValueTask DisposeAsync()
    {
        await _cleanup.DrainAsync(LongestDrain).ConfigureAwait(false);
        await Task.WhenAll(_masters.Select(static master => master.DisposeAsync().AsTask())).ConfigureAwait(false);
    }

    /// <summary>Starts <see cref="DisposeAsync"/> without waiting, for a service provider that is disposed
    /// synchronously.</summary>
    public void Dispose() => BackgroundWork.Run(() => DisposeAsync().AsTask(), static _ => { });

    /// <summary>Describes the store for error messages.</summary>
    public override string ToString() => $"Redlock {string.Join(", ", _masters.Select(master => master.Name))}";

    /// <summary>Reports an unknown outcome, with the number of masters that can vote and why the rest cannot.</summary>
    private StoreReply Unanswered(RedlockRound round) =>
        StoreReply.Unanswered(Why(round.Read(static quorum => quorum.Causes)));

    private string Why(IReadOnlyList<string> causes) =>
        $"{_masters.Length - causes.Count} of {_masters.Length} masters may vote, and {Majority} must"
        + string.Concat(causes.Select(static cause => $"; {cause}"))
        + (Array.Exists(_voters, static voter => voter.Status == VoterStatus.Young) ? NewInstallationHint : "");

    private TimeSpan TimeoutFor(TimeSpan ttl) => RedlockQuorum.NodeTimeout(_options.NodeTimeout, ttl);
}

using LockActors.Monitoring;
using Microsoft.Extensions.Logging;
using StackExchange.Redis;

namespace LockActors.Redis;

/// <summary>Runs the store check on one master: when it connects, on request, and from time to time while it is in
/// use.</summary>
internal sealed class MasterCheck : IDisposable
{
    private static readonly TimeSpan UsualInterval = TimeSpan.FromMinutes(1);

    /// <summary>The interval while a server may evict keys, or has not answered.</summary>
    private static readonly TimeSpan ShortInterval = TimeSpan.FromSeconds(5);

    private static readonly TimeSpan ReadTimeout = TimeSpan.FromSeconds(10);

    private readonly RedisMaster _master;
    private readonly RedisLeaseOptions _options;
    private readonly TimeProvider _time;
    private readonly ILogger _log;
    private readonly ServerFactsReader _reader;
    private readonly ProxyCheck _proxy;
    private readonly ITimer _timer;

    private volatile ShardFindings[] _shards;
    private Task? _running;
    private bool _hasConnected;
    private volatile bool _wasCalled;
    private volatile bool _isOverdue;

    public MasterCheck(RedisMaster master, RedisLeaseOptions options, TimeProvider time, ILogger log)
    {
        _master = master;
        _options = options;
        _time = time;
        _log = log;
        Reported = new ReportedFindings(log);
        _reader = new ServerFactsReader(master.Link, options);
        _proxy = new ProxyCheck(master.Link, Reported);
        _shards = [new(master.Name, options, time, log)];
        _timer = BackgroundWork.Detach(() => time.CreateTimer(
            _ => OnDue(), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan));
        master.Link.Reached += OnReached;
    }

    public ReportedFindings Reported { get; }

    /// <summary>Whether a new lease must pass <see cref="WhyRefusedAsync"/>.</summary>
    public bool MayRefuse => _options.RequireNoEviction && (_isOverdue || Refusal is not null);

    /// <summary>Whether the script of a lock is known to be unable to read the restart marker.</summary>
    public bool HidesMarker => Array.Exists(_shards, static shard => shard.HidesMarker);

    /// <summary>A shard that is down does not keep the other shards from granting.</summary>
    private string? Refusal => _shards switch
    {
        var shards when Array.Find(shards, static shard => shard.MayEvict) is { } evicting =>
            evicting.All.First(static one => one.Value.Subject == FindingSubjects.Eviction).Value.Message.TrimEnd('.'),
        var shards when Array.Exists(shards, static shard => shard.HasAnswered) && !IsFirstCheck(shards) => null,
        var shards => $"{_master.Name}: RequireNoEviction is set, and the policy is not known: {shards[0].Failure}",
    };

    /// <summary>The servers behind a connection: one Redis, or each shard of a cluster.</summary>
    public IReadOnlyList<CheckedShard> ShardsOf(IConnectionMultiplexer connection) => _reader.ShardsOf(connection);

    /// <summary>Checks the master, and returns the latest findings once that has ended or the wait is over.</summary>
    public async Task<IReadOnlyList<StoreFinding>> ReadAsync(TimeSpan wait)
    {
        var checking = BackgroundWork.Detach(ConnectAndCheckAsync).Observed();
        await checking.WaitAsync(wait, _time).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return [.. _shards.SelectMany(static shard => shard.All).Concat(Reported.All).Select(static one => one.Value)];
    }

    /// <summary>Explains why <see cref="RedisLeaseOptions.RequireNoEviction"/> refuses new leases, or returns null.
    /// It reads the policy again before it refuses, so that a corrected one applies at once.</summary>
    public async ValueTask<string?> WhyRefusedAsync()
    {
        if (!MayRefuse)
        {
            return null;
        }

        await CheckOnceAsync(await _master.Link.ConnectAsync().ConfigureAwait(false)).ConfigureAwait(false);
        return Refusal;
    }

    /// <summary>Reports a call of a lock, and starts the check that an idle process has left out.</summary>
    public void OnCall()
    {
        if (!_wasCalled)
        {
            _wasCalled = true;
            if (_isOverdue)
            {
                _timer.Change(TimeSpan.Zero, UsualInterval);
            }
        }
    }

    public void Dispose() => _timer.Dispose();

    private static bool IsFirstCheck(ShardFindings[] shards) => Array.Exists(shards, static shard => shard.IsNew);

    private void OnDue()
    {
        if (_wasCalled)
        {
            _wasCalled = false;
            BackgroundWork.Run(ConnectAndCheckAsync, static _ => { });
        }
        else
        {
            _isOverdue = true;
        }
    }

    /// <summary>Sends the check's script ahead of the first lease command, which does not wait for the reply.</summary>
    private void OnReached(IConnectionMultiplexer connection, bool wasLost)
    {
        if (Interlocked.Exchange(ref _hasConnected, true) && !wasLost)
        {
            return;
        }

        // Neither INFO nor CONFIG GET shows the mode in which Garnet runs scripts.
        // A refusal instead of this warning would therefore also stop correct installations.
        if (connection.GetServers().Any(static server => server.GetProductVariant(out _) == ProductVariant.Garnet))
        {
            Reported.Add(
                FindingSubjects.Server, StoreFindingLevel.Unknown, log => log.ScriptsMayNotBeAtomic(_master.Name));
        }

        // On any other server, the calls of the proxy check would compete with the first lock.
        var isDeclaredProxy = MasterConnection.NeedsKey(connection);
        _proxy.Invalidate();
        BackgroundWork.Watch(
            BackgroundWork.Detach(() => CheckAsync(connection, withProxy: isDeclaredProxy)),
            static _ => { });
    }

    private async Task ConnectAndCheckAsync() =>
        await CheckAsync(await _master.Link.ConnectAsync().ConfigureAwait(false), withProxy: true)
            .ConfigureAwait(false);

    private async Task CheckAsync(IConnectionMultiplexer connection, bool withProxy)
    {
        await CheckOnceAsync(connection).ConfigureAwait(false);
        if (withProxy && _shards[0].Failure is null)
        {
            await _proxy.RunAsync(connection).ConfigureAwait(false);
        }

        if (_options.HasFixedNodeTimeout && _shards[0].Failure is null)
        {
            await NodeTimeoutCheck.RunAsync(_master, connection.GetDatabase(), _options.NodeTimeout)
                .ConfigureAwait(false);
        }
    }

    /// <summary>Checks every shard. Concurrent callers share one check.</summary>
    private async Task CheckOnceAsync(IConnectionMultiplexer connection)
    {
        var done = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        if (Interlocked.CompareExchange(ref _running, done.Task, null) is { } running)
        {
            await running.ConfigureAwait(false);
            return;
        }

        try
        {
            var servers = _reader.ShardsOf(connection);
            _shards = [.. servers.Select(server => FindingsOf(server.Name))];
            await Task.WhenAll(_shards.Zip(servers, (shard, server) => CheckShardAsync(connection, shard, server)))
                .ConfigureAwait(false);
            _isOverdue = false;
            var isUrgent = Array.Exists(_shards, static shard => shard.MayEvict || shard.Failure is not null);
            _timer.Change(isUrgent ? ShortInterval : UsualInterval, UsualInterval);
        }
        finally
        {
            Volatile.Write(ref _running, null);
            done.SetResult();
        }
    }

    private ShardFindings FindingsOf(string name) =>
        Array.Find(_shards, shard => shard.Name == name) ?? new(name, _options, _time, _log);

    private async Task CheckShardAsync(IConnectionMultiplexer connection, ShardFindings shard, CheckedShard server)
    {
        if (!_master.Link.Source.MaySend(connection))
        {
            shard.Fail("the application's connection is lost");
            return;
        }

        var reading = _reader.ReadAsync(connection, server).Observed();
        try
        {
            // The yield keeps the assessment off the thread of the first lock.
            shard.Update(
                await reading.WaitAsync(ReadTimeout, _time).ConfigureAwait(ConfigureAwaitOptions.ForceYielding));
        }
        catch (Exception error) when (RedisMaster.IsFailure(error))
        {
            shard.Fail(_master.Outages.CauseOf(error, ReadTimeout).TrimEnd('.'));
        }
    }
}

using LockActors.Redis.Scripts;
using StackExchange.Redis;

namespace LockActors.Redis;

/// <summary>A Redis alone has no other master that knows what it forgot: the holders do.</summary>
internal sealed partial class RedisMaster
{
    /// <summary>A request is held up for so long at most; where more is left of a grace period it is told why.
    /// </summary>
    private static readonly TimeSpan LongestHold = TimeSpan.FromSeconds(3);

    private static readonly TimeSpan LookAgainAfter = TimeSpan.FromMilliseconds(250);

    /// <summary>Null for a master of a quorum, and for one that forgets nothing.</summary>
    private readonly GracePeriod? _grace;

    private readonly TimeSpan _longestTtl;
    private readonly RedisKey[]? _servingKeys;
    private Task? _looking;
    private bool _isWatching;

    private long _changedAt = long.MinValue;

    /// <summary>Another server answers, or this one restarted: it may have forgotten leases.</summary>
    public event Action? MayHaveForgotten;

    /// <summary>Whether leases may stand there that were removed: the removal is what it forgot.</summary>
    public bool MayHaveEndedLeases =>
        Volatile.Read(ref _changedAt) is > long.MinValue and var at
        && _time.Monotonic().Ticks - at < _longestTtl.Ticks;

    /// <summary>Whether the server is known to place no new lease now.</summary>
    public bool IsInGracePeriod => _grace is { IsOver: false } grace && grace.Left() > TimeSpan.Zero;

    /// <summary>The same, once a server that has just begun to answer has said since when it serves; null when it
    /// does not in time.</summary>
    public async ValueTask<bool?> IsInGracePeriodAsync(TimeSpan timeout)
    {
        var until = _time.Monotonic() + timeout;
        TimeSpan? left = null;
        while (_grace is not null && (left = _grace.Left()) is null)
        {
            var (look, rest) = (LookAtServer(_grace), until - _time.Monotonic());
            if (rest > TimeSpan.Zero)
            {
                await look.WaitAsync(rest, _time).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }

            if (!look.IsCompletedSuccessfully)
            {
                return null;
            }
        }

        return left > TimeSpan.Zero;
    }

    /// <summary>Whether a placing that waited for its connection goes back: another server may answer by now.</summary>
    internal bool TakesBack(LeaseCall call)
    {
        if (_grace is not { IsOver: false } grace || !call.Command.Places)
        {
            return false;
        }

        Follow(call, PlaceInTimeAsync(call, grace));
        return true;
    }

    private void SendInTime(LeaseCall call)
    {
        if (_grace is not { } grace || !call.Command.Places)
        {
            Send(call);
            return;
        }

        call.Epoch = grace.Epoch;
        if (grace.IsOver)
        {
            Send(call);
        }
        else
        {
            Follow(call, PlaceInTimeAsync(call, grace));
        }
    }

    /// <summary>Redis did not know the script, which it was taught before: it restarted, or is another one.</summary>
    private void PlaceAgain(LeaseCall call, GracePeriod grace, long epoch)
    {
        if (epoch == grace.Epoch)
        {
            WatchServer();
        }

        // One that forgets its scripts all the time has them sent each time.
        call.Epoch = null;
        _deadlines.Remove(call);
        Follow(call, PlaceInTimeAsync(call, grace));
    }

    private async Task PlaceInTimeAsync(LeaseCall call, GracePeriod grace)
    {
        _deadlines.Set(call, _time.Monotonic() + call.Timeout);
        while (!grace.IsOver && !call.IsOver)
        {
            if (grace.Left() is not { } left)
            {
                await LookAtServer(grace).ConfigureAwait(false);
            }
            else if (left > LongestHold)
            {
                End(call, MasterReply.Unanswered(GracePeriod.Describe(Name, left)));
            }
            else if (left > TimeSpan.Zero)
            {
                // The lease's time counts from before it was asked for, so it is asked for anew, with another token.
                _deadlines.Set(call, _time.Monotonic() + left + call.Timeout);
                await Task.Delay(left, _time).ConfigureAwait(false);
                End(call, new MasterReply(MasterResultCode.FenceTooLow, Fence: call.Command.Token));
            }
        }

        if (!call.IsOver)
        {
            Send(call);
        }
    }

    /// <summary>The connection is another one, or was lost: holders are told of another server as soon as it
    /// answers.</summary>
    private void WatchServer()
    {
        if (_grace is not { } grace)
        {
            return;
        }

        grace.Forget();
        WatchUntilKnown(grace);
    }

    private void WatchUntilKnown(GracePeriod grace)
    {
        if (!_disposed && !grace.IsKnown && !Interlocked.Exchange(ref _isWatching, true))
        {
            _ = Background.Detach(() => WatchServerAsync(grace));
        }
    }

    private async Task WatchServerAsync(GracePeriod grace)
    {
        await Task.CompletedTask.ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
        var look = LookAtServer(grace);
        await look.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

        // Of several masters one may be a replica by now.
        if (look.Exception?.InnerException is { } error
            && (error is IOException || ServerErrors.IsOfReplica(error) || _source.Search.HasNoMaster))
        {
            _source.Search.Begin();
        }

        if (!grace.IsKnown)
        {
            await Task.Delay(LookAgainAfter, _time).ConfigureAwait(false);
        }

        Interlocked.Exchange(ref _isWatching, false);
        WatchUntilKnown(grace);
    }

    /// <summary>One question is for all who wait for its answer.</summary>
    private Task LookAtServer(GracePeriod grace)
    {
        lock (_gate)
        {
            return _looking is { IsCompleted: false } ? _looking
                : _looking = Background.Detach(() => LookAtServerAsync(grace));
        }
    }

    private async Task LookAtServerAsync(GracePeriod grace)
    {
        var connection = await ConnectAsync().ConfigureAwait(false);
        RequireOneMaster(connection);
        var epoch = grace.Epoch;
        RedisResult? reply = null;
        if (!IsCluster(connection))
        {
            // Before the question and on the same way: one that does not know the script later is another server.
            var teaching = EvaluateAsync(connection, LeaseScripts.Leases, ["", RedisValue.Null]);
            Background.Watch(teaching, static _ => { });
            try
            {
                reply = await EvaluateAsync(connection, ServerScripts.Serving, [RedisValue.Null], _servingKeys)
                    .WaitAsync(UnhurriedQuestion, _time).ConfigureAwait(false);
            }
            catch (RedisServerException error) when (IsForbidden(error))
            {
                // Then nothing is known of the server.
            }
        }

        if (reply is { Length: 1 })
        {
            throw ServerErrors.Of(reply[0]);
        }

        var news = grace.Take(reply, epoch);
        if (news is { IsAnother: true, Age: { } age } && age < _longestTtl)
        {
            _log.RedisIsYoung(Name, InSeconds(age), InSeconds(_longestTtl - age));
        }

        if (news.IsAnother)
        {
            Volatile.Write(ref _changedAt, _time.Monotonic().Ticks);
            _log.ServerChanged(Name, InSeconds(grace.Left() ?? TimeSpan.Zero));
        }

        // Also when a connection ended in the grace period: leases may have been on their way back.
        if (news.IsAnother || (MayHaveEndedLeases && IsInGracePeriod))
        {
            MayHaveForgotten?.Invoke();
        }
    }

    /// <summary>Each master of a cluster may restart or be replaced by itself, and their slots move.</summary>
    internal static bool IsCluster(IConnectionMultiplexer connection) =>
        connection.GetServers().Any(static server => server.ServerType == ServerType.Cluster);

    private static TimeSpan InSeconds(TimeSpan span) => TimeSpan.FromSeconds(Math.Ceiling(span.TotalSeconds));

    private static bool IsForbidden(RedisServerException error) =>
        error.Message.StartsWith("NOPERM", StringComparison.Ordinal)
        || error.Message.StartsWith("ERR", StringComparison.Ordinal);
}

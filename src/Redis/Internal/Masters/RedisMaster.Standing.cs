using System.Globalization;
using LockActors.Monitoring;
using LockActors.Redis.Scripts;
using StackExchange.Redis;

namespace LockActors.Redis;

internal sealed partial class RedisMaster
{
    private static readonly TimeSpan AskAgainAfter = TimeSpan.FromSeconds(1);

    /// <summary>The question is for all who wait: it has more time than one of them, with a short lease, may have.
    /// </summary>
    private static readonly TimeSpan LeastQuestion = TimeSpan.FromSeconds(1);

    /// <summary>Null for a Redis that is no part of a quorum: there is nothing to vote on.</summary>
    private readonly QuorumMembers? _members;

    private readonly UptimeTracker _run = new();

    private TimeSpan _votesFrom = TimeSpan.MaxValue;
    private TimeSpan _askAt = TimeSpan.MinValue;
    private bool _isDuplicate;

    /// <summary>Whether there was a connection since something was last heard of it.</summary>
    private volatile bool _wasUp;
    private bool _isAgeUnknown;
    private long _epoch;
    private Task? _asking;

    /// <summary>What part the master may take in a vote. It is asked once for each connection, however many wait for
    /// the answer.</summary>
    public async ValueTask<VoterStatus> StandingAsync(TimeSpan timeout)
    {
        var standing = Standing();
        if (standing == VoterStatus.Unknown && AskOnce(_members!, timeout) is { } asking)
        {
            await asking.WaitAsync(timeout, _time).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            standing = Standing();
        }

        return standing;
    }

    /// <summary>The question that is under way, or a new one; null when the last one failed a moment ago.</summary>
    private Task? AskOnce(QuorumMembers members, TimeSpan timeout)
    {
        lock (_gate)
        {
            return _asking is { IsCompleted: false } ? _asking
                : _time.Monotonic() < _askAt ? null
                : _asking = AskStandingAsync(members, timeout > LeastQuestion ? timeout : LeastQuestion);
        }
    }

    /// <summary>Why the master has no vote, for people; null when it has one, as far as is known.</summary>
    public string? WhyNoVote()
    {
        if (_failure is { } failure)
        {
            return failure;
        }

        switch (Standing())
        {
            case VoterStatus.Young:
                return StoreMaster.DescribeYoung(Name, _votesFrom - _time.Monotonic());
            case VoterStatus.Duplicate:
                return $"{Name} is the same Redis as another master";
            case VoterStatus.Unknown:
                return $"{Name} has not reported its uptime";
            default:
                return null;
        }
    }

    /// <summary>What part the master may take in a vote, as far as is known.</summary>
    public VoterStatus Standing()
    {
        if (_members is null)
        {
            return VoterStatus.Voter;
        }

        lock (_gate)
        {
            return _isDuplicate ? VoterStatus.Duplicate
                : _votesFrom == TimeSpan.MaxValue ? VoterStatus.Unknown
                : _time.Monotonic() < _votesFrom ? VoterStatus.Young
                : VoterStatus.Voter;
        }
    }

    /// <summary>A connection that broke may lead to a master that restarted, or to another one.</summary>
    /// <param name="epoch">The epoch in which that was seen; nothing happens when it is over. Default: null, the one
    /// that is.</param>
    private void ForgetStanding(long? epoch = null)
    {
        lock (_gate)
        {
            if (epoch is not null && epoch != _epoch)
            {
                return;
            }

            if (_wasUp)
            {
                _run.See(_time.Monotonic());
            }

            _wasUp = IsConnected;
            _epoch++;
            _votesFrom = TimeSpan.MaxValue;
            _askAt = TimeSpan.MinValue;
            _asking = null;
            _isDuplicate = false;
            _members?.Forget(this);
        }
    }

    private async Task AskStandingAsync(QuorumMembers members, TimeSpan timeout)
    {
        var epoch = Interlocked.Read(ref _epoch);
        var asked = _time.Monotonic();
        try
        {
            var connection = await ConnectAsync().WaitAsync(timeout, _time).ConfigureAwait(false);

            // Before the question and on the same way: a master that does not know the scripts later has restarted.
            var teaching = EvaluateAsync(connection, LeaseScripts.Leases, ["", RedisValue.Null]);
            var comparing = CompareMaxTtlAsync(members, connection);
            var info = await InfoAsync(connection, "server", timeout).ConfigureAwait(false);
            await teaching.WaitAsync(timeout, _time).ConfigureAwait(false);
            await comparing.WaitAsync(timeout, _time).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            Judge(members, epoch, AgeOf(info), RunIdOf(info));
        }
        catch (RedisServerException error) when (members.MinimumAge == TimeSpan.Zero)
        {
            // It answers, and may not tell who it is: then its name is all there is to go by.
            _log.IdentityUnknown(Name, error.Message);
            lock (_gate)
            {
                _votesFrom = _epoch == epoch ? asked : _votesFrom;
            }
        }
        catch (Exception error) when (error is not (InvariantViolationException or OutOfMemoryException))
        {
            lock (_gate)
            {
                _askAt = _epoch == epoch ? asked + AskAgainAfter : _askAt;
            }

            _source.Search.BeginIfLost();
            if (!Interlocked.Exchange(ref _isAgeUnknown, true) && !_disposed)
            {
                _log.AgeUnknown(Name, error is TimeoutException ? "no answer in time" : error.Message);
            }
        }
    }

    /// <summary>A server that refuses the write, or does not answer, only costs the warning.</summary>
    private Task CompareMaxTtlAsync(QuorumMembers members, IConnectionMultiplexer connection)
    {
        var comparing = members.MaxTtl.CompareAsync(this, connection);
        BackgroundWork.Watch(comparing, static _ => { });
        return comparing;
    }

    private void Judge(QuorumMembers members, long epoch, TimeSpan uptime, string runId)
    {
        Volatile.Write(ref _isAgeUnknown, false);
        RedisMaster first;
        TimeSpan age;
        lock (_gate)
        {
            if (_epoch != epoch)
            {
                return;
            }

            _wasUp = true;
            first = runId.Length > 0 ? members.Register(this, runId) : this;
            _isDuplicate = first != this;
            var now = _time.Monotonic();
            var started = _run.Tell(runId, uptime, now);
            age = now - started;
            _votesFrom = started + members.MinimumAge;
        }

        if (runId.Length == 0)
        {
            _log.IdentityUnknown(Name, "INFO does not name run_id");
        }

        if (first != this)
        {
            _log.MasterIsTwin(Name, first.Name);
        }
        else if (age < members.MinimumAge)
        {
            _log.MasterIsYoung(Name, age, members.MinimumAge - age);
        }
    }

    /// <summary>Asks by a script: the client library counts <c>INFO</c> among the commands of administrators.</summary>
    private async Task<string> InfoAsync(
        IConnectionMultiplexer connection, string section, TimeSpan timeout, bool byAny = false) =>
        (string?)await EvaluateAsync(connection, ServerScripts.Info, [section, RedisValue.Null], byAny: byAny)
            .WaitAsync(timeout, _time).ConfigureAwait(false) ?? "";

    private static TimeSpan AgeOf(string info) => TimeSpan.FromSeconds(
        long.Parse(
            FieldOf(info, "uptime_in_seconds:") ?? throw new FormatException("INFO does not name uptime_in_seconds"),
            CultureInfo.InvariantCulture));

    /// <summary>Another one after each start; empty where Redis tells none. Servers of a cluster count as the same:
    /// whichever is asked, one of them has the lock.</summary>
    private static string RunIdOf(string info) =>
        (FieldOf(info, "redis_mode:") is "cluster" and var mode ? mode : FieldOf(info, "run_id:")) ?? "";

    private static string? FieldOf(string info, string name)
    {
        foreach (var line in info.Split('\n'))
        {
            if (line.StartsWith(name, StringComparison.Ordinal))
            {
                return line[name.Length..].Trim();
            }
        }

        return null;
    }
}

using Microsoft.Extensions.Logging;
using StackExchange.Redis;

namespace LockActors.Redis;

/// <summary>Tracks why calls to a master fail. It logs an outage when it begins, when it has a new cause and when
/// it ends, and not for each call.</summary>
/// <param name="replicated">Knows which replicas are missing; null if replicas are not awaited.</param>
/// <param name="tolerance">How long calls may time out in a row before that is logged. The timeout of a Redlock vote is
/// so short that a healthy master misses one now and then, which a quorum is there to absorb.</param>
internal sealed class OutageLog(
    MasterConnection link, ReplicaAckBatchSender? replicated, TimeSpan tolerance, TimeProvider time, ILogger log)
{
    private const string IsReplica = "it is a replica now and refuses writes (READONLY)";

    private readonly Lock _gate = new();
    private readonly LoggedCauses _logged = new();
    private volatile string? _failure;

    /// <summary>When the first call failed since the last answer.</summary>
    private TimeSpan _failingSince;

    /// <summary>Whether the failure is that of a server which may still answer reads.</summary>
    private volatile bool _refusesWrites;

    /// <summary>Why the last call failed, with the master's address; null if it succeeded.</summary>
    public string? Failure => _failure;

    private string Name => link.Source.Name;

    public void OnAnswer(bool hasWritten)
    {
        if (_failure is not null && (hasWritten || !_refusesWrites) && EndOutage())
        {
            log.AnswersAgain(Name);
        }
    }

    /// <returns>The cause, with the master's address.</returns>
    public string OnFailure(Exception error, LeaseCall call)
    {
        var cause = CauseOf(error, call.Timeout, call.Command.Keys);
        var failure = $"{Name}: {cause}";

        // A user that is limited to the application's keys has no outage. The silo reports the consequence once.
        if (RedisErrorParser.IsForbidden(error)
            && call.Command.Key.Value.StartsWith(LockKey.SiloProbePrefix, StringComparison.Ordinal))
        {
            return failure;
        }

        _refusesWrites = error is RedisServerException || cause == IsReplica;

        // After disposal nothing is retried, so there is nothing to report.
        if (!Record(failure, isTimeout: error is TimeoutException) || link.IsDisposed)
        {
            return failure;
        }

        if (link.IsConnected)
        {
            log.CommandFailed(Name, call.Command.Verb.Name, call.Command.Key, cause);
        }
        else
        {
            log.NotConnected(Name, cause);
        }

        return failure;
    }

    /// <summary>Describes an error briefly. The client library's messages bury the cause in pool statistics.</summary>
    public string CauseOf(Exception error, TimeSpan timeout, params RedisKey[] keys) =>
        Describe(error, timeout, keys) + link.AdviceOn(error);

    private string Describe(Exception error, TimeSpan timeout, RedisKey[] keys) => error switch
    {
        // A lock key of another type counts as held by a third-party client, so this is the fencing counter.
        RedisServerException when error.Message.Contains("WRONGTYPE", StringComparison.Ordinal) && keys.Length > 1 =>
            $"the key {keys[1]} was written by another program and is not a fence (WRONGTYPE); delete it",
        TimeoutException or RedisConnectionException when !link.IsConnected && link.Source.LastFailure is { } failure =>
            NameOf(failure),
        RedisConnectionException when link.Search.HasNoMaster => IsReplica,
        RedisServerException => RedisErrorParser.IsOfReplica(error) ? IsReplica : RedisErrorParser.TextOf(error),
        TimeoutException when replicated?.Missing is { } missing => missing,
        TimeoutException => $"no answer in {OptionRanges.Show(timeout)}",
        RedisConnectionException => NameOf(error),
        _ => error.Message,
    };

    /// <returns>Whether the failure must be logged.</returns>
    private bool Record(string failure, bool isTimeout)
    {
        lock (_gate)
        {
            var now = time.Monotonic();
            var previous = _failure;
            _failure = failure;
            _failingSince = previous is null ? now : _failingSince;
            if (!_logged.IsEmpty)
            {
                // Calls with different timeouts describe the same outage differently.
                return !isTimeout && _logged.TryAdd(failure, now);
            }

            return (!isTimeout || !link.IsConnected || now - _failingSince >= tolerance)
                && _logged.TryAdd(failure, now);
        }
    }

    /// <returns>Whether the outage had been logged.</returns>
    private bool EndOutage()
    {
        lock (_gate)
        {
            var wasLogged = !_logged.IsEmpty;
            _logged.Clear();
            _failure = null;
            return wasLogged;
        }
    }

    private static string NameOf(Exception error)
    {
        var root = error.GetBaseException();
        if (root is RedisConnectionException { FailureType: ConnectionFailureType.SocketClosed })
        {
            return "the server closed the connection";
        }

        // The rest of this message is the command and statistics, which differ for each call.
        if (root.Message.StartsWith("No connection is active", StringComparison.Ordinal) && !root.Message.Contains(';'))
        {
            return "a new connection has not been answered yet";
        }

        return root.GetType() == typeof(Exception) ? root.Message : $"{root.GetType().Name}: {root.Message}";
    }
}

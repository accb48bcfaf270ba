using Microsoft.Extensions.Logging;
using StackExchange.Redis;

namespace LockActors.Redis;

/// <summary>Tracks why calls to a master fail. It logs an outage when it begins, when its cause changes and when it
/// ends, and not for each call.</summary>
/// <param name="replicated">Knows which replicas are missing; null if replicas are not awaited.</param>
internal sealed class OutageLog(MasterLink link, ReplicatedBatches? replicated, ILogger log)
{
    private const string IsReplica = "it is a replica now and refuses writes (READONLY)";

    private volatile string? _failure;

    /// <summary>Whether the failure is that of a server which may still answer reads.</summary>
    private volatile bool _refusesWrites;

    /// <summary>Why the last call failed, with the master's address; null if it succeeded.</summary>
    public string? Failure => _failure;

    private string Name => link.Source.Name;

    public void OnAnswer(bool hasWritten)
    {
        if (_failure is not null && (hasWritten || !_refusesWrites)
            && Interlocked.Exchange(ref _failure, null) is not null)
        {
            log.AnswersAgain(Name);
        }
    }

    /// <returns>The cause, with the master's address.</returns>
    public string OnFailure(Exception error, LeaseCall call)
    {
        var cause = CauseOf(error, call.Timeout, call.Command.Keys);
        var failure = $"{Name}: {cause}";
        _refusesWrites = error is RedisServerException || cause == IsReplica;
        var last = Interlocked.Exchange(ref _failure, failure);

        // Calls with different timeouts describe the same outage differently. After disposal nothing is retried.
        if (last == failure || (last is not null && error is TimeoutException) || link.IsDisposed)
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
    public string CauseOf(Exception error, TimeSpan timeout, params RedisKey[] keys) => error switch
    {
        // A lock key of another type counts as held by a third-party client, so this is the fencing counter.
        RedisServerException when error.Message.Contains("WRONGTYPE", StringComparison.Ordinal) && keys.Length > 1 =>
            $"the key {keys[1]} was written by another program and is not a fence (WRONGTYPE); delete it",
        TimeoutException or RedisConnectionException when !link.IsConnected && link.Source.LastFailure is { } failure =>
            NameOf(failure),
        RedisConnectionException when link.Search.HasNoMaster => IsReplica,
        RedisServerException => ServerErrors.IsOfReplica(error) ? IsReplica : ServerErrors.TextOf(error),
        TimeoutException when replicated?.Missing is { } missing => missing,
        TimeoutException => $"no answer in {OptionRanges.Show(timeout)}",
        RedisConnectionException => NameOf(error),
        _ => error.Message,
    };

    private static string NameOf(Exception error)
    {
        var root = error.GetBaseException();
        return root.GetType() == typeof(Exception) ? root.Message : $"{root.GetType().Name}: {root.Message}";
    }
}

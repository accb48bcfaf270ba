using StackExchange.Redis;

namespace LockActors.Redis;

/// <summary>An outage is told when it begins, when its cause changes, and when it is over; not with each
/// command.</summary>
internal sealed partial class RedisMaster
{
    private const string IsReplica = "it is a replica now and refuses writes (READONLY)";

    private volatile string? _failure;

    /// <summary>Whether the failure is that of a server which may still answer reads.</summary>
    private volatile bool _refusesWrites;

    /// <summary>Why the last command failed, with the address; null when it did not.</summary>
    public string? Failure => _failure;

    private bool IsConnected => Connection is { IsConnected: true };

    /// <summary>Whether an exception means that Redis did not carry out a command, and not that this program is broken.
    /// </summary>
    public static bool IsFailure(Exception error) => error is not (InvariantViolationException or OutOfMemoryException);

    private void NoteAnswer(bool hasWritten)
    {
        if (_failure is not null && (hasWritten || !_refusesWrites)
            && Interlocked.Exchange(ref _failure, null) is not null)
        {
            _log.AnswersAgain(Name);
        }
    }

    /// <summary>Whatever a client library throws, it means that the outcome is not known.</summary>
    /// <returns>What went wrong, with the address.</returns>
    private string NoteFailure(Exception error, LeaseCall call)
    {
        var command = call.Command;
        var timeout = call.Timeout;
        var cause = CauseOf(error, timeout, command.Keys);
        var failure = $"{Name}: {cause}";
        _refusesWrites = error is RedisServerException || cause == IsReplica;
        var last = Interlocked.Exchange(ref _failure, failure);

        // Each time limit makes another text of the same silence. After the end nothing is tried again.
        if (last == failure || (last is not null && error is TimeoutException) || _disposed)
        {
            return failure;
        }

        if (IsConnected)
        {
            _log.CommandFailed(Name, command.Verb.Name, command.Key, cause);
        }
        else
        {
            _log.NotConnected(Name, cause);
        }

        return failure;
    }

    /// <summary>The client library wraps the reason in the state of its pools.</summary>
    public string CauseOf(Exception error, TimeSpan timeout, params RedisKey[] keys) => error switch
    {
        // A lock of another type counts as held by a foreign client, so this is about the fence.
        RedisServerException when error.Message.Contains("WRONGTYPE", StringComparison.Ordinal) && keys.Length > 1 =>
            $"the key {keys[1]} was written by another program and is not a fence (WRONGTYPE); delete it",
        TimeoutException or RedisConnectionException when !IsConnected && _source.LastFailure is { } failure =>
            NameOf(failure),
        RedisConnectionException when _source.Search.HasNoMaster => IsReplica,
        RedisServerException => ServerErrors.IsOfReplica(error) ? IsReplica : ServerErrors.TextOf(error),
        TimeoutException when _replicated?.Missing is { } missing => missing,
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

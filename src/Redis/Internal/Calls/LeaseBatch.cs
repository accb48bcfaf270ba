using LockActors.Redis.Scripts;
using StackExchange.Redis;

namespace LockActors.Redis;

/// <summary>Encodes several calls as one run of the lease script, and decodes its reply.</summary>
internal static class LeaseBatch
{
    /// <summary>The largest batch. A script blocks Redis, and this many calls take less than half a
    /// millisecond.</summary>
    public const int MaxSize = 64;

    /// <summary>Builds the script's keys and arguments: the verb letters, the expected <see cref="RestartMarker"/>,
    /// each call's arguments, and a slot for the call number.</summary>
    public static (RedisKey[] Keys, RedisValue[] Values) Join(IReadOnlyList<LeaseCall> calls)
    {
        var keyCount = 0;
        var count = 4;
        RestartMarker? marker = null;
        for (var i = 0; i < calls.Count; i++)
        {
            keyCount += calls[i].Command.Keys.Length;
            count += calls[i].Command.Values.Length + calls[i].Command.JournalValues.Length;
            marker ??= calls[i].Marker;
        }

        var keys = new RedisKey[keyCount];
        var values = new RedisValue[count];
        values[0] = string.Create(calls.Count, calls, static (letters, calls) =>
        {
            for (var i = 0; i < letters.Length; i++)
            {
                letters[i] = calls[i].Command.Letter;
            }
        });
        values[1] = marker?.Key ?? RedisValue.EmptyString;
        values[2] = marker?.Value ?? RedisValue.EmptyString;
        var keyAt = 0;
        var at = 3;
        for (var i = 0; i < calls.Count; i++)
        {
            var command = calls[i].Command;
            command.Keys.CopyTo(keys, keyAt);
            command.Values.CopyTo(values, at);
            command.JournalValues.CopyTo(values, at + command.Values.Length);
            keyAt += command.Keys.Length;
            at += command.Values.Length + command.JournalValues.Length;
        }

        return (keys, values);
    }

    /// <summary>Validates the script's reply to a batch of <paramref name="count"/> calls.</summary>
    /// <exception cref="ServerChangedException">The script found another marker, and ran no call.</exception>
    public static RedisResult Check(RedisResult replies, int count)
    {
        if (replies == RedisScript.Done || replies.Length == count)
        {
            return replies;
        }

        var hasChanged = replies.Length < 0 && (RedisValue)replies == LeaseScripts.ServerChanged;
        throw hasChanged ? new ServerChangedException() : new MismatchedReplyException();
    }

    /// <summary>Whether an error shows that the server has restarted or been replaced. No call of the batch was
    /// run.</summary>
    public static bool IsServerChange(Exception error) =>
        error is ServerChangedException || RedisScript.IsUnknown(error);

    /// <summary>Extracts the reply to one call of a batch.</summary>
    public static RedisResult ReplyTo(int call, RedisResult replies) =>
        replies == RedisScript.Done || IsDone(replies[call]) ? RedisScript.Done : replies[call];

    private static bool IsDone(RedisResult reply) => reply.Length < 0 && (RedisValue)reply == 1;
}

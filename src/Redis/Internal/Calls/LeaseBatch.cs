using LockActors.Redis.Scripts;
using StackExchange.Redis;

namespace LockActors.Redis;

/// <summary>Calls that go to a master together, in one script.</summary>
internal static class LeaseBatch
{
    /// <summary>Redis does nothing else while it runs a script; so many take it less than half a
    /// millisecond.</summary>
    public const int MostTogether = 64;

    /// <summary>The arguments of all, after the letters of their verbs and the expected marker, and before the
    /// number of the script's call.</summary>
    public static (RedisKey[] Keys, RedisValue[] Values) Join(IReadOnlyList<LeaseCall> calls)
    {
        var keyCount = 0;
        var count = 4;
        ServerMarker? marker = null;
        for (var i = 0; i < calls.Count; i++)
        {
            keyCount += calls[i].Command.Keys.Length;
            count += calls[i].Command.Values.Length;
            marker ??= calls[i].Marker;
        }

        var keys = new RedisKey[keyCount];
        var values = new RedisValue[count];
        values[0] = string.Create(calls.Count, calls, static (letters, calls) =>
        {
            for (var i = 0; i < letters.Length; i++)
            {
                letters[i] = calls[i].Command.Verb.Letter;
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
            keyAt += command.Keys.Length;
            at += command.Values.Length;
        }

        return (keys, values);
    }

    /// <summary>What the script answered, if that can be its answer to so many calls.</summary>
    /// <exception cref="ServerChangedException">The script found another marker, and ran no call.</exception>
    public static RedisResult Check(RedisResult replies, int count)
    {
        if (replies == RedisScript.Done || replies.Length == count)
        {
            return replies;
        }

        var hasChanged = replies.Length < 0 && (RedisValue)replies == BatchScript.ServerChanged;
        throw hasChanged ? new ServerChangedException() : new MismatchedReplyException();
    }

    /// <summary>Whether the calls reached another server than they were meant for. None of them was run.</summary>
    public static bool MetAnotherServer(Exception error) =>
        error is ServerChangedException || RedisScript.IsUnknown(error);

    /// <summary>What the script answered to one of the calls.</summary>
    public static RedisResult ReplyTo(int call, RedisResult replies) =>
        replies == RedisScript.Done || IsDone(replies[call]) ? RedisScript.Done : replies[call];

    private static bool IsDone(RedisResult reply) => reply.Length < 0 && (RedisValue)reply == 1;
}

using System.Security.Cryptography;
using System.Text;
using StackExchange.Redis;

namespace LockActors.Redis.Scripts;

/// <summary>A Lua script, the hash by which Redis knows it, and the check that a reply belongs to its call.</summary>
/// <remarks>A reply can reach the wrong command while a connection is torn down (StackExchange.Redis before 3.4.31), or
/// behind a faulty proxy. So each call carries a number of its own as its last argument, the script returns
/// <c>{reply, number}</c>, or the number alone for <see cref="Done"/>, and a reply with another number is
/// refused.</remarks>
/// <param name="body">The script; what it returns is the reply. Its own arguments come before the call's
/// number.</param>
internal sealed class RedisScript(string body)
{
    /// <summary>Starts anywhere, so that processes which share a proxy do not count alike.</summary>
    private static long _lastCall = Random.Shared.NextInt64(long.MaxValue / 2);

    /// <summary>What a script answers by <c>true</c>: a reply of one element costs the least.</summary>
    public static RedisResult Done { get; } = RedisResult.Create(true);

    public string Text { get; } =
        $"local function answer()\n{body}\nend\nlocal reply = answer()\n"
        + "if reply == true then return ARGV[#ARGV] end\nreturn {reply, ARGV[#ARGV]}";

    public byte[] Hash => field ??= SHA1.HashData(Encoding.UTF8.GetBytes(Text));

    /// <summary>Runs the script.</summary>
    /// <param name="database">The Redis. A replica that lags would tell what is over.</param>
    /// <param name="keys">Its keys.</param>
    /// <param name="values">Its arguments, and one more element at the end for the call's number.</param>
    /// <param name="mustBeKnown">Whether to fail with <see cref="IsUnknown"/> where Redis does not know the script, and
    /// not to make it known. Default: no.</param>
    /// <exception cref="MismatchedReplyException">The reply answers another call; what became of this one is not
    /// known.</exception>
    /// <exception cref="RedisException">Redis refused, or did not answer.</exception>
    public async Task<RedisResult> RunAsync(
        IDatabaseAsync database, RedisKey[] keys, RedisValue[] values, bool mustBeKnown = false)
    {
        values[^1] = Interlocked.Increment(ref _lastCall);
        try
        {
            return Read(
                await database.ScriptEvaluateAsync(Hash, keys, values, CommandFlags.DemandMaster)
                    .ConfigureAwait(false),
                values);
        }
        catch (RedisServerException error) when (!mustBeKnown && IsUnknown(error))
        {
            // After a restart or SCRIPT FLUSH. Nothing was run, and the text makes the script known.
            return await RunAnewAsync(database, keys, values).ConfigureAwait(false);
        }
    }

    /// <summary>Runs the script by its text, whether Redis knows it or not. It does after that.</summary>
    /// <param name="database">The Redis.</param>
    /// <param name="keys">Its keys.</param>
    /// <param name="values">Its arguments, and one more element at the end for the call's number.</param>
    /// <param name="byAny">Whether a replica may answer. Default: no.</param>
    /// <inheritdoc cref="RunAsync"/>
    public async Task<RedisResult> RunAnewAsync(
        IDatabaseAsync database, RedisKey[] keys, RedisValue[] values, bool byAny = false)
    {
        // The client library remembers which scripts it made known, also where Redis restarted since.
        var flags = CommandFlags.NoScriptCache | (byAny ? CommandFlags.PreferMaster : CommandFlags.DemandMaster);
        values[^1] = Interlocked.Increment(ref _lastCall);
        return Read(await database.ScriptEvaluateAsync(Text, keys, values, flags).ConfigureAwait(false), values);
    }

    /// <summary>Whether Redis refused because it does not know the script. Nothing was run.</summary>
    public static bool IsUnknown(Exception error) =>
        error is RedisServerException && error.Message.StartsWith("NOSCRIPT", StringComparison.Ordinal);

    /// <summary>Whether a Redis Cluster refused because the slot of the keys is being moved: not all of them are on one
    /// master, or they have gone on from where the client library was sent. Nothing was run.</summary>
    public static bool IsToTryAgain(Exception error) => error is RedisServerException
    {
        Kind: RedisErrorKind.TryAgain or RedisErrorKind.Moved or RedisErrorKind.Ask,
    };

    private static RedisResult Read(RedisResult reply, RedisValue[] values)
    {
        if (IsNumber(reply, values[^1]))
        {
            return Done;
        }

        return reply.Length == 2 && IsNumber(reply[1], values[^1]) ? reply[0] : throw new MismatchedReplyException();
    }

    private static bool IsNumber(RedisResult element, RedisValue call) =>
        element.Length < 0 && ((RedisValue)element).TryParse(out long number) && number == (long)call;
}

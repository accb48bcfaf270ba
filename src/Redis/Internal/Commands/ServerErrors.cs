using System.Text.RegularExpressions;
using StackExchange.Redis;

namespace LockActors.Redis;

/// <summary>Reads the errors that Redis answers.</summary>
internal static partial class ServerErrors
{
    /// <summary>An error that a script caught and answered.</summary>
    public static RedisServerException Of(RedisResult text) =>
        new(RedisErrorKind.Unknown, CommandFlags.None, text.ToString());

    /// <summary>In one line that begins with its code. Redis 6 puts the place in the script before it.</summary>
    public static string TextOf(Exception error) =>
        PlaceInScript().Replace(error.Message.ReplaceLineEndings(" ").Trim(), "");

    /// <summary>Whether a replica refused a write or a <c>WAIT</c>.</summary>
    public static bool IsOfReplica(Exception error) =>
        error is RedisServerException && OfReplica().IsMatch(TextOf(error));

    [GeneratedRegex("^.*@user_script: ?[0-9]+: -")]
    private static partial Regex PlaceInScript();

    [GeneratedRegex("^(READONLY|UNBLOCKED|ERR WAIT cannot be used with)")]
    private static partial Regex OfReplica();
}

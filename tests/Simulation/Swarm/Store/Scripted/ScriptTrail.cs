using System.Reflection;
using System.Text.RegularExpressions;
using LockActors.Redis;
using LockActors.Redis.Scripts;
using StackExchange.Redis;
using static LockActors.Redis.Scripts.VerbArgument;

namespace LockActors.Simulation.Swarm;

/// <summary>Formats the calls of the lease script, and the keys that they leave, for the trail.</summary>
internal sealed partial class ScriptTrail(TrailFormatter formatter)
{
    /// <summary>The verb letters, and the name and the value of the restart marker.</summary>
    private const int CommonArguments = 3;

    private static readonly VerbArgument[] Omitted =
        [Text, Retention, Mark, Short, Longest, Ticket, Channel, VerbArgument.Process, SeenFence, VerbArgument.Record];

    private static readonly Dictionary<char, LeaseVerb> Verbs = typeof(LeaseVerbs)
        .GetFields(BindingFlags.Public | BindingFlags.Static).Select(static field => field.GetValue(null))
        .OfType<LeaseVerb>().ToDictionary(static verb => verb.Letter);

    /// <summary>Describes each call of a batch, with its reply.</summary>
    public string Describe(RedisValue[] arguments, RedisResult result)
    {
        var rest = new Queue<RedisValue>(arguments.Skip(CommonArguments));
        var replies = result.Length < 0 ? RedisScript.Done : result[0];
        return NameIds(string.Join(" + ", $"{arguments[0]}".Select((letter, at) =>
            $"{DescribeCall(letter, rest)} => "
            + DescribeReply(replies.Length < 0 ? replies : LeaseBatch.ReplyTo(at, replies)))));
    }

    public string Describe(MasterState state) =>
        NameIds($"[{state.Held}] for {state.Left.TotalSeconds:0.000} s, {state.Fence}");

    private static string DescribeCall(char letter, Queue<RedisValue> rest)
    {
        var role = "";
        if (letter == LeaseCommand.YoungMasterLetter)
        {
            var wrapper = Take(LeaseCommand.YoungMasterArguments);
            letter = $"{wrapper[0]}"[0];
            role = $"{wrapper[1]} on a restarted master: ";
        }

        var verb = Verbs[char.ToUpperInvariant(letter)];
        var named = verb.Arguments.Zip(Take(verb.Arguments.Length))
            .Where(static each => !Omitted.Contains(each.First) && $"{each.Second}" is not ("" or "0" or "-1"))
            .Select(static each => $"{each.First}={each.Second}");
        var journal = char.IsLower(letter) ? $" Journal={Take(JournalArguments.Count)[^1]}" : "";
        return $"{role}{verb.LuaName}({string.Join(' ', named)}{journal})";

        RedisValue[] Take(int count) => [.. Enumerable.Range(0, count).Select(_ => rest.Dequeue())];
    }

    private static string DescribeReply(RedisResult reply) => reply == RedisScript.Done ? nameof(MasterResultCode.Done)
        : reply.Length < 0 ? $"{reply}"
        : (RedisResult[])reply! is [{ Resp2Type: ResultType.Integer } code, _, _, ..] all
            ? $"{(MasterResultCode)(int)code} {string.Join(' ', all.Skip(1))}"
        : $"[{string.Join(", ", ((RedisResult[])reply!).Select(DescribeReply))}]";

    [GeneratedRegex("(?<![0-9a-f])[0-9a-f]{32}(?![0-9a-f])")]
    private static partial Regex Id();

    private string NameIds(string text) =>
        Id().Replace(text.ReplaceLineEndings(" / "), id => formatter.Format(id.Value));
}

using StackExchange.Redis;

namespace LockActors.Redis;

/// <summary>The run id of one master, and the lineups that it has recorded.</summary>
internal sealed record LineupReading(string Run, MasterRunIds[] Lineups)
{
    /// <summary>The reading of a Redis user who may not read the record.</summary>
    public static LineupReading Forbidden { get; } = new(MasterRunIds.UnknownRun, []);

    /// <summary>Whether a client has already compared this run with a majority, and copied their lineups to it.
    /// </summary>
    public bool IsKnownMember => Array.Exists(Lineups, lineup => lineup.Includes(Run));

    /// <summary>Parses the reply of <c>lineups.lua</c>.</summary>
    public static LineupReading Of(RedisResult reply) => new(
        (string?)reply[0] is { Length: > 0 } run ? run : MasterRunIds.UnknownRun,
        [
            .. ((RedisResult[])reply!).Skip(1)
                .Select(static one => new MasterRunIds((string)one[1]!, TtlConverter.In((long)one[0]))),
        ]);
}

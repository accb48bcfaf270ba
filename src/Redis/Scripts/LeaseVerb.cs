namespace LockActors.Redis.Scripts;

/// <summary>One operation of the lease script, as both <see cref="RedisCommands"/> and the Lua files see it.</summary>
/// <param name="luaName">Its name in the Lua files. See <see cref="LuaMacros"/>.</param>
/// <param name="letter">The letter that selects it in a call of the script.</param>
internal sealed class LeaseVerb(string luaName, char letter, VerbKeys keys, VerbArgument[] arguments)
{
    /// <summary>The position of each <see cref="VerbArgument"/>, or -1.</summary>
    private readonly int[] _positions =
        Array.ConvertAll(Enum.GetValues<VerbArgument>(), argument => Array.IndexOf(arguments, argument));

    public string LuaName => luaName;

    public char Letter => letter;

    public VerbKeys Keys => keys;

    public int KeyCount => keys == VerbKeys.LockFenceAndWaitQueue ? 3 : 2;

    public VerbArgument[] Arguments { get; } = arguments;

    /// <summary>Its name in traces and logs, which its variants share.</summary>
    public required string Name { get; init; }

    /// <summary>The result codes that it can return. Any other reply counts as an unknown outcome.</summary>
    public required MasterResultCode[] Answers { get; init; }

    /// <summary>Whether a master of a quorum runs it only if it may vote.</summary>
    public bool IsVote { get; init; }

    /// <summary>Whether it may grant the lock to a new holder.</summary>
    public bool Places { get; init; }

    /// <summary>Whether it extends a lease of this process, or checks that it exists.</summary>
    public bool Extends { get; init; }

    /// <summary>Whether it also runs on a Redis that is out of memory, so that held locks are renewed and released.
    /// </summary>
    public bool RunsWhenFull { get; init; }

    /// <summary>The argument with a lease that it may remove or replace, whose journal is then deleted.</summary>
    public VerbArgument? EndedLease { get; init; }

    /// <summary>The argument with the epoch of that lease, which shows whether a scope has a journal.</summary>
    public VerbArgument? EndedEpoch { get; init; }

    public int PositionOf(VerbArgument argument)
    {
        var position = _positions[(int)argument];
        Invariant.Require(position >= 0);
        return position;
    }
}

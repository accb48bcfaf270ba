using StackExchange.Redis;

namespace LockActors.Redis.Scripts;

/// <summary>Collects the arguments of one call by name, in the order of its verb.</summary>
internal struct VerbArguments(LeaseVerb verb)
{
    /// <summary>As a bound on a lease's remaining time or on its token: there is none.</summary>
    public const int Any = -1;

    public const int AnyEpoch = 0;

    /// <summary>As the TTL of an extension: it only checks that the lease exists.</summary>
    public const int CheckOnlyTtl = 1;

    /// <summary>As the time that a request has waited: it is a try-acquire.</summary>
    public const int NoWait = -1;

    /// <summary>As a limit: neither the new lease nor the old one is shared.</summary>
    public const int NotShared = -1;

    /// <summary>As a bound on a shared lease's remaining time: all leases of its lock are removed.</summary>
    public const string AllLeases = "all";

    private readonly RedisValue[] _values = new RedisValue[verb.Arguments.Length];

    /// <summary>One bit for each position that has its value.</summary>
    private int _assigned;

    public readonly LeaseVerb Verb => verb;

    public RedisValue this[VerbArgument argument]
    {
        readonly get => _values[verb.PositionOf(argument)];
        set
        {
            var position = verb.PositionOf(argument);
            _values[position] = value;
            _assigned |= 1 << position;
        }
    }

    /// <summary>Returns the values, all of which must have been assigned.</summary>
    public readonly RedisValue[] Complete()
    {
        Invariant.Require(_assigned == (1 << _values.Length) - 1);
        return _values;
    }
}

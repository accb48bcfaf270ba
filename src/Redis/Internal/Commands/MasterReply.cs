using LockActors.Redis.Scripts;
using StackExchange.Redis;

namespace LockActors.Redis;

/// <summary>One master's reply to a change.</summary>
/// <param name="HeldFor">The remaining time of another holder's key, or <see cref="TimeSpan.MaxValue"/> if it has no
/// expiry.</param>
/// <param name="Fence">The master's fencing counter for the lock.</param>
/// <param name="Cause">Why the master did not vote or answer, for error messages.</param>
internal readonly record struct MasterReply(
    MasterResultCode Answer, TimeSpan HeldFor = default, FencingToken Fence = default, string? Cause = null)
{
    /// <summary>The first number after <see cref="MasterResultCode.HasPermits"/> if the lease was missing. Otherwise it
    /// is 1 for <see cref="MustReturnPermits"/>, or 0.</summary>
    public const int PermitsPlacedAgain = 2;

    /// <summary>Whether an extension found the lease missing, and has written it again.</summary>
    public bool WasMissing { get; private init; }

    /// <summary>The token of the shared leases that a lease has joined.</summary>
    public FencingToken JoinedToken { get; private init; }

    /// <summary>The last token that was allocated to a shared lease.</summary>
    public FencingToken LastToken { get; private init; }

    /// <summary>The permits of a semaphore lease.</summary>
    public int Permits { get; private init; }

    /// <summary>Whether a semaphore lease must return released permits, because other processes need them.</summary>
    public bool MustReturnPermits { get; private init; }

    /// <summary>The limit with which a semaphore is in use, if the request has another.</summary>
    public long StoredLimit { get; private init; }

    /// <summary>The cache tag of the lease that caused a refusal.</summary>
    public CacheTag Tag { get; private init; }

    /// <summary>Whether the call failed before it was sent, so that the master cannot have run it.</summary>
    public bool IsUnsent { get; init; }

    public static MasterReply Unknown => default;

    /// <summary>Creates a reply whose outcome is unknown.</summary>
    public static MasterReply Unanswered(string? cause) => new(MasterResultCode.Unknown, Cause: cause);

    /// <summary>Whether the master has refused the change.</summary>
    public bool IsRefusal =>
        Answer is not (MasterResultCode.Unknown or MasterResultCode.Done or MasterResultCode.PlacedAgain
            or MasterResultCode.OthersWait or MasterResultCode.Joined
            or MasterResultCode.HasPermits or MasterResultCode.Uncounted or MasterResultCode.Missing);

    /// <summary>Parses <see cref="RedisScript.Done"/> or a code with two or three numbers. A reply that the
    /// verb cannot give is an unknown outcome.</summary>
    public static MasterReply Of(RedisResult reply, ReadOnlySpan<MasterResultCode> possible)
    {
        if (reply == RedisScript.Done)
        {
            return new(MasterResultCode.Done);
        }

        if (reply.Length < 3 || !TryRead(reply[0], out var code) || !TryRead(reply[1], out var first)
            || !TryRead(reply[2], out var second) || second < 0 || !possible.Contains((MasterResultCode)code)
            || reply.Length > (HasFourParts((MasterResultCode)code) ? 4 : 3))
        {
            return Unknown;
        }

        return Read((MasterResultCode)code, first, second, reply.Length == 4 && TryRead(reply[3], out var n) ? n : 0);
    }

    /// <summary>Names the numbers that follow each code.</summary>
    private static MasterReply Read(MasterResultCode code, long first, long second, long third) => code switch
    {
        MasterResultCode.Joined =>
            new(code) { Permits = (int)first, JoinedToken = new(second), LastToken = new(third) },
        MasterResultCode.HasPermits => new(code)
        {
            MustReturnPermits = first == 1,
            WasMissing = first == PermitsPlacedAgain,
            Permits = (int)second,
            LastToken = new(third),
        },
        MasterResultCode.OtherLimit => new(code) { StoredLimit = second },
        _ => new(code, HeldFor: first < 0 ? TimeSpan.MaxValue : TtlConverter.In(first), Fence: new(second))
        {
            Tag = new((uint)third),
            WasMissing = code == MasterResultCode.PlacedAgain,
        },
    };

    private static bool HasFourParts(MasterResultCode code) =>
        code is MasterResultCode.Joined or MasterResultCode.HasPermits or MasterResultCode.HeldByOther;

    private static bool TryRead(RedisResult element, out long number)
    {
        number = 0;
        return element.Length < 0 && ((RedisValue)element).TryParse(out number);
    }
}

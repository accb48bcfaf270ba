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
    /// <summary>The last token that was allocated to a shared lease.</summary>
    public FencingToken LastToken => new(Detail);

    /// <summary>The permits of a lease that has joined others.</summary>
    public int JoinedPermits { get; private init; }

    /// <summary>The cache tag of the lease that caused a refusal.</summary>
    public CacheTag Tag => Answer == MasterResultCode.HeldByOther ? new((uint)Detail) : default;

    /// <summary>Whether the call failed before it was sent, so that the master cannot have run it.</summary>
    public bool IsUnsent { get; init; }

    private long Detail { get; init; }

    public static MasterReply Unknown => default;

    /// <summary>Creates a reply whose outcome is unknown.</summary>
    public static MasterReply Unanswered(string? cause) => new(MasterResultCode.Unknown, Cause: cause);

    /// <summary>Whether the change was definitely not made.</summary>
    public bool IsRefusal =>
        Answer is not (MasterResultCode.Unknown or MasterResultCode.Done or MasterResultCode.PlacedAgain
            or MasterResultCode.OthersWait or MasterResultCode.Joined
            or MasterResultCode.HasPermits or MasterResultCode.Uncounted);

    /// <summary>Parses <see cref="RedisScript.Done"/> or <c>{code, milliseconds, fence[, more]}</c>. A reply that the
    /// verb cannot give is an unknown outcome.</summary>
    public static MasterReply Of(RedisResult reply, ReadOnlySpan<MasterResultCode> possible)
    {
        if (reply == RedisScript.Done)
        {
            return new(MasterResultCode.Done);
        }

        if (reply.Length < 3 || !TryRead(reply[0], out var code) || !TryRead(reply[1], out var milliseconds)
            || !TryRead(reply[2], out var fence) || fence < 0 || !possible.Contains((MasterResultCode)code)
            || reply.Length > (HasFourParts((MasterResultCode)code) ? 4 : 3))
        {
            return Unknown;
        }

        return new(
            (MasterResultCode)code,
            milliseconds < 0 ? TimeSpan.MaxValue : TtlConverter.In(milliseconds),
            new FencingToken(fence))
        {
            Detail = reply.Length == 4 && TryRead(reply[3], out var detail) ? detail : 0,
            JoinedPermits = code == (long)MasterResultCode.Joined ? (int)milliseconds : 0,
        };
    }

    private static bool HasFourParts(MasterResultCode code) =>
        code is MasterResultCode.Joined or MasterResultCode.HasPermits or MasterResultCode.HeldByOther;

    private static bool TryRead(RedisResult element, out long number)
    {
        number = 0;
        return element.Length < 0 && ((RedisValue)element).TryParse(out number);
    }
}

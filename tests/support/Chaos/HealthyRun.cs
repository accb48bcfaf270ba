using LockActors.Client;
using LockActors.Client.Http;
using LockActors.Redis;
using LockActors.TestKit.Histories;

namespace LockActors.Chaos;

/// <summary>The settings of <see cref="Setup.Healthy"/>. In a storm some fault excuses nearly every refusal; here none
/// does. Its time limits are long, so that a busy machine is no fault either.</summary>
internal static class HealthyRun
{
    /// <summary>The argument that tells a client process of it.</summary>
    public const string Flag = "healthy";

    public const string WarningPrefix = "warning: ";

    /// <summary>Short holds leave the lock free, or changing hands, when many calls arrive.</summary>
    public const int LongestHoldMs = 5;

    public static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);

    /// <summary>Just below the shortest time limit that is left: 5 s for a release, and for a grain call.</summary>
    public static readonly TimeSpan Stall = TimeSpan.FromSeconds(4);

    public static LockLimits Limits { get; } =
        new() { MaxTtl = 2 * Patience, ConfirmWindow = Patience, LivenessWindow = Patience };

    public static HttpLockOptions HttpOptions => new() { Timeout = Patience };

    public static string[] SiloArguments =>
    [
        "--Limits:MaxTtl", $"{Limits.MaxTtl}", "--Limits:ConfirmWindow", $"{Patience}",
        "--Limits:LivenessWindow", $"{Patience}", "--Store:CommandTimeout", $"{Patience}",
        "--Http:ReadyTimeout", $"{Patience}", "--Store:GracePeriod", $"{TimeSpan.Zero}",
    ];

    /// <summary>A Redis that has just started cannot have lost a lease here, so it needs no grace period.</summary>
    public static RedisLeaseOptions Patient(RedisLeaseOptions options) =>
        options with { CommandTimeout = Patience, GracePeriod = TimeSpan.Zero };

    /// <summary>Mostly tries. No lease is cached, because its TTL of 5 s would not outlast a stall.</summary>
    public static AcquireOptions Adapt(AcquireOptions options, Random random) => options with
    {
        Ttl = Limits.MaxTtl,
        Wait = random.Next(4) == 0 ? Patience : TimeSpan.Zero,
        KeepIdle = TimeSpan.Zero,
    };

    /// <summary>A call that failed only after seconds, or a release that took as long, met a process that stood still.
    /// That counts as a fault, which may leave a lease behind. Slow calls that succeed excuse nothing.</summary>
    public static List<InjectedFault> StallsOf(List<Call> calls) =>
    [
        .. from call in calls
           let start = call.IsGrant ? call.Until : call.Asked
           let end = call.IsGrant ? call.Freed : call.Answered
           where end - start > Stall && call.IsGrant == (call.Failure is null)
           select new InjectedFault(start, end!.Value + (call.Verb == Verb.Get ? TimeSpan.Zero : Limits.MaxTtl)),
    ];

    /// <summary>The logs are not on the clock of the history, so any stall excuses all warnings. It may also leave a
    /// lease behind, for which calls then wait.</summary>
    public static Promises Promise(IEnumerable<string> warnings, List<InjectedFault> stalls) => new()
    {
        Health = new(
            [.. warnings.Select(static text => new LoggedWarning(RealTime.Now, text))],
            Until: stalls.Select(static stall => stall.From).Append(TimeSpan.MaxValue).Min()),
        LongestOvertime = stalls.Count == 0 ? Patience / 2 : null,
        LongestIdle = stalls.Count == 0 ? static (_, _) => Patience / 2 : null,
    };
}

using LockActors.TestKit;

namespace LockActors.Conformance;

/// <summary>The one-way latency of <see cref="Route.Distant"/>: at least 15 ms of real time, whatever clock the
/// service has.</summary>
internal static class NetworkLatency
{
    private static readonly TimeSpan OneWay = TimeSpan.FromMilliseconds(15);

    public static Task PassAsync()
    {
        var sent = TimeProvider.System.GetTimestamp();
        return Poll.UntilAsync(
            () => TimeProvider.System.GetElapsedTime(sent) >= OneWay, "the latency", TimeSpan.FromMinutes(1));
    }
}

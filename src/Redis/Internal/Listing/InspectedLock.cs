using System.Globalization;
using StackExchange.Redis;

namespace LockActors.Redis;

/// <summary>The reply of one master to <see cref="Scripts.OperatorScripts.Inspect"/>.</summary>
/// <param name="State">The lock and its fencing counter.</param>
/// <param name="Waits">How long each live process in the wait queue has waited.</param>
internal sealed record InspectedLock(MasterState State, IReadOnlyList<TimeSpan> Waits)
{
    public bool IsReserved => State.Held.StartsWith("turn:", StringComparison.Ordinal);

    /// <exception cref="IOException">The reply has another form.</exception>
    public static InspectedLock Of(RedisResult reply) =>
        reply.Length == 3 && MasterState.Of(reply[0]) is { } state && ((RedisValue)reply[2]).TryParse(out long now)
            ? new(state, [.. WaitsIn((string?)reply[1] ?? "", now)])
            : throw new IOException("its reply to a script cannot be read");

    /// <summary>Reads entries of the form <c>SINCE TICKET UNTIL</c>.</summary>
    private static IEnumerable<TimeSpan> WaitsIn(string queue, long now)
    {
        foreach (var entry in queue.Split(';'))
        {
            if (entry.Split(' ') is [var first, _, var last]
                && long.TryParse(first, CultureInfo.InvariantCulture, out var since)
                && long.TryParse(last, CultureInfo.InvariantCulture, out var until)
                && until > now)
            {
                yield return TtlConverter.In(Math.Max(0, now - since));
            }
        }
    }
}

using System.Net;
using System.Net.Sockets;

namespace LockActors.TestKit;

/// <summary>Checks that the replies of a store are really delayed. It sets only a lower bound, which a busy machine
/// cannot violate.</summary>
public static class LatencyCheck
{
    private const int Tries = 20;

    public static ReadOnlyMemory<byte> RedisPing { get; } = "PING\r\n"u8.ToArray();

    /// <summary>The message <c>SSLRequest</c>, which PostgreSQL answers before any login.</summary>
    public static ReadOnlyMemory<byte> PostgresPing { get; } = new byte[] { 0, 0, 0, 8, 0x04, 0xD2, 0x16, 0x2F };

    /// <summary>Measures the fastest round trip to any of the addresses that clients use.</summary>
    /// <returns>The result, as a sentence.</returns>
    /// <exception cref="InvalidOperationException">A round trip took less than the latency.</exception>
    public static async Task<string> RunAsync(
        IEnumerable<string> endPoints, ReadOnlyMemory<byte> ping, TimeSpan latency)
    {
        List<(TimeSpan Took, string EndPoint)> trips = [];
        foreach (var endPoint in endPoints.SelectMany(static endPoint => Enumerable.Repeat(endPoint, Tries)))
        {
            trips.Add((await MeasureAsync(endPoint, ping).Soon(), endPoint));
        }

        var fastest = trips.MinBy(static trip => trip.Took);
        var result = $"The store's replies are to be delayed by {latency.TotalMilliseconds} ms, and the fastest "
            + $"round trip took {fastest.Took.TotalMilliseconds:0.00} ms";
        return fastest.Took >= latency
            ? $"{result}."
            : throw new InvalidOperationException($"{result}, to {fastest.EndPoint}.");
    }

    private static async Task<TimeSpan> MeasureAsync(string endPoint, ReadOnlyMemory<byte> ping)
    {
        using var client = new TcpClient { NoDelay = true };
        await client.ConnectAsync(IPEndPoint.Parse(endPoint));
        var sent = TimeProvider.System.GetTimestamp();
        await client.GetStream().WriteAsync(ping);
        await client.GetStream().ReadExactlyAsync(new byte[1]);
        return TimeProvider.System.GetElapsedTime(sent);
    }
}

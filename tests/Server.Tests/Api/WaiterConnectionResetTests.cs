using System.Collections.Concurrent;
using System.Globalization;
using System.Net;
using System.Net.Sockets;
using System.Runtime.ExceptionServices;
using System.Text;
using LockActors.TestKit;

namespace LockActors.Server.Tests;

/// <summary>The connections of many waiters break at once, as when a proxy restarts. Each exception costs as much as
/// some requests, so there are few. No other test runs beside this, because all of the process are counted.</summary>
[CollectionDefinition(nameof(WaiterConnectionResetTests), DisableParallelization = true)]
[Collection(nameof(WaiterConnectionResetTests))]
public sealed class WaiterConnectionResetTests
{
    private const int Waiters = 50;
    private const int MostForEach = 1;

    [Fact]
    public async Task Waiters_WhoseConnectionsAreReset_CostFewExceptions()
    {
        await using var server = await RunningServer.StartAsync();
        await server.Service.AcquireAsync(
            "k", new LockRequest { Id = RequestId.New(), Ttl = LockLimits.Default.MaxTtl });
        var waiters = new List<TcpClient>();
        for (var i = 0; i < Waiters; i++)
        {
            var waiter = new TcpClient { LingerState = new LingerOption(true, 0) };
            await waiter.ConnectAsync(IPAddress.Loopback, server.Address.Port);
            const string Body = "{\"waitMs\":600000}";
            await waiter.GetStream().WriteAsync(Encoding.ASCII.GetBytes(string.Create(
                CultureInfo.InvariantCulture,
                $"POST /v1/locks/k/acquire HTTP/1.1\r\nHost: localhost\r\nContent-Type: application/json\r\n"
                + $"Content-Length: {Body.Length}\r\n\r\n{Body}")));
            waiters.Add(waiter);
        }

        await ConnectedAsync(server, Waiters);
        var thrown = new ConcurrentQueue<string>();
        AppDomain.CurrentDomain.FirstChanceException += Note;

        waiters.ForEach(waiter => waiter.Dispose());
        await ConnectedAsync(server, 0);

        AppDomain.CurrentDomain.FirstChanceException -= Note;
        Assert.True(
            thrown.Count <= MostForEach * Waiters,
            $"{thrown.Count} exceptions:\n"
            + string.Join('\n', thrown.CountBy(static thrown => thrown).Select(each => $"{each.Value}: {each.Key}")));

        void Note(object? sender, FirstChanceExceptionEventArgs e)
        {
            var own = (e.Exception.StackTrace ?? "").Split('\n')
                .LastOrDefault(static line => line.Contains(" LockActors.", StringComparison.Ordinal), "");
            thrown.Enqueue($"{e.Exception.GetType().Name}{own}");
        }
    }

    private static Task ConnectedAsync(RunningServer server, int count) => Poll.UntilAsync(
        async () => (await server.Service.GetAsync("k")).Waiters.Count(static waiter => waiter.Connected) == count,
        $"{count} waiters that are connected",
        RunningServer.Patience);
}

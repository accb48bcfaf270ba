using System.Net;
using System.Net.Sockets;
using LockActors.TestKit;

namespace LockActors.Bench.Harness;

/// <summary>Stands before a Redis on loopback and holds back each reply, as a network between machines does.</summary>
internal sealed class DelayingProxy : IDisposable
{
    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);
    private readonly IPEndPoint _server;
    private readonly TimeSpan _delay;

    public DelayingProxy(string server, TimeSpan delay)
    {
        _server = IPEndPoint.Parse(server);
        _delay = delay;
        _listener.Start();
        StartThread(Accept);
    }

    public string EndPoint => $"{_listener.LocalEndpoint}";

    public void Dispose() => _listener.Dispose();

    /// <summary>Threads of their own, because a spinning thread pool would take a core from the systems.</summary>
    private static void StartThread(Action work) => new Thread(() => UntilClosed(work)) { IsBackground = true }.Start();

    private static void UntilClosed(Action work)
    {
        try
        {
            work();
        }
        catch (Exception error) when (error is SocketException or ObjectDisposedException or InvalidOperationException)
        {
            // One side has closed its connection, or the proxy was disposed.
        }
    }

    private static void Copy(Socket from, Action<byte[]> send)
    {
        var buffer = new byte[16_384];
        for (var count = from.Receive(buffer); count > 0; count = from.Receive(buffer))
        {
            send(buffer[..count]);
        }
    }

    private void Accept()
    {
        while (true)
        {
            var client = _listener.AcceptSocket();
            StartThread(() => Relay(client));
        }
    }

    private void Relay(Socket client)
    {
        using var accepted = client;
        using var server = new Socket(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        using var delay = new PreciseDelay(_delay);
        client.NoDelay = true;
        server.Connect(_server);
        StartThread(() => Copy(server, reply => delay.Post(() => UntilClosed(() => client.Send(reply)))));
        Copy(client, request => server.Send(request));
    }
}

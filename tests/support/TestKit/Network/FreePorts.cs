using System.Net;
using System.Net.Sockets;

namespace LockActors.TestKit;

/// <summary>Ports of this machine that nothing listens on, and that nothing takes before they are used.</summary>
/// <remarks>They lie below the ports that kernels give to outgoing connections (from 32,768 on, or higher), or any
/// connection could take one while the server that has it is started, or started again. Each process that looks for
/// ports has a block of its own.</remarks>
public static class FreePorts
{
    /// <summary>Above the silo ports of a server, below those of Orleans' own test clusters.</summary>
    private const int Lowest = 13_000;
    private const int Blocks = 40;
    private const int BlockSize = 200;

    private static readonly Lock Gate = new();
    private static readonly HashSet<int> Reserved = [];

    /// <summary>Listens on the first port of this process's block, so that other processes leave the block
    /// alone.</summary>
    private static readonly TcpListener Block = TakeBlock();

    private static int _next = 1;

    /// <summary>Finds some in a row. A port is not given out again before all others of this process were, because a
    /// test may start its server again.</summary>
    /// <param name="count">How many.</param>
    public static int[] Find(int count)
    {
        lock (Gate)
        {
            for (var tries = 0; tries < BlockSize; tries++)
            {
                var first = _next + count <= BlockSize ? _next : 1;
                _next = first + count;
                int[] ports = [.. Enumerable.Range(PortOf(Block) + first, count)];
                if (Array.TrueForAll(ports, static port => !Reserved.Contains(port) && IsFree(port)))
                {
                    return ports;
                }
            }
        }

        throw new InvalidOperationException($"There are no {count} free ports from {PortOf(Block)} on.");
    }

    /// <summary>Keeps a port from being given out until <see cref="Release"/>, also while its server is down: clients
    /// of that server would reach another test's.</summary>
    public static void Reserve(int port)
    {
        lock (Gate)
        {
            Reserved.Add(port);
        }
    }

    /// <summary>Ends <see cref="Reserve"/>.</summary>
    public static void Release(int port)
    {
        lock (Gate)
        {
            Reserved.Remove(port);
        }
    }

    /// <summary>Whether nothing listens on a port.</summary>
    public static bool IsFree(int port)
    {
        // The probe must not listen. A child process that is being started has a copy of every socket for a moment, and
        // a listening copy would keep the port from its server.
        using var probe = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        try
        {
            probe.Bind(new IPEndPoint(IPAddress.Loopback, port));
            return true;
        }
        catch (SocketException)
        {
            return false;
        }
    }

    /// <summary>Whether a server accepts connections on a port.</summary>
    public static async Task<bool> AcceptsAsync(int port)
    {
        using var client = new TcpClient();
        try
        {
            await client.ConnectAsync(IPAddress.Loopback, port);
            return true;
        }
        catch (SocketException)
        {
            return false;
        }
    }

    private static TcpListener TakeBlock() =>
        Enumerable.Range(0, Blocks).Select(static block => TryListen(Lowest + (block * BlockSize)))
            .FirstOrDefault(static listener => listener is not null)
        ?? throw new InvalidOperationException($"{Blocks} processes look for ports already.");

    private static TcpListener? TryListen(int port)
    {
        var listener = new TcpListener(IPAddress.Loopback, port);
        try
        {
            listener.Start();
            return listener;
        }
        catch (SocketException)
        {
            listener.Dispose();
            return null;
        }
    }

    private static int PortOf(TcpListener listener) => ((IPEndPoint)listener.LocalEndpoint).Port;
}

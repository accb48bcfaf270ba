using System.Net;
using System.Net.Sockets;
using LockActors.Silo.Settings;

namespace LockActors.Silo.Cluster;

/// <summary>Reserves a silo's ports from the moment they are chosen, so that no other silo on this machine shares
/// them.</summary>
/// <remarks>Orleans would not notice that another silo uses a port: it listens with <c>SO_REUSEPORT</c>, and the kernel
/// then gives each connection to either silo.</remarks>
internal sealed partial class SiloPorts : ILifecycleParticipant<ISiloLifecycle>, IDisposable
{
    /// <summary>How many consecutive port pairs a silo tries if it may choose its ports.</summary>
    private const int Pairs = 100;

    /// <summary>Orleans listens one stage later.</summary>
    private const int LastStage = ServiceLifecycleStage.RuntimeInitialize - 2;

    private readonly IPAddress _address;
    private readonly bool _moved;
    private readonly Socket?[] _reserved;

    private SiloPorts(IPAddress address, int silo, int gateway, bool moved, Socket?[] reserved)
    {
        _address = address;
        Silo = silo;
        Gateway = gateway;
        _moved = moved;
        _reserved = reserved;
    }

    public int Silo { get; }

    public int Gateway { get; }

    /// <summary>Reserves the ports that the settings name, or the next free pair if the settings allow it.</summary>
    /// <exception cref="ServerHostException">The ports are in use.</exception>
    public static SiloPorts Reserve(SiloSettings settings)
    {
        var address = settings.AdvertisedAddress;
        var silo = settings.SiloPort;
        var gateway = settings.GatewayPort;
        var pairs = settings.MayMovePorts ? Pairs : 1;
        for (var step = 0; step < pairs; step++)
        {
            if (!TryReserve(address, silo + step, out var first))
            {
                continue;
            }

            Socket? second = null;
            if (gateway == 0 || TryReserve(address, gateway + step, out second))
            {
                return new(address, silo + step, gateway == 0 ? 0 : gateway + step, step > 0, [first, second]);
            }

            first?.Dispose();
        }

        throw new ServerHostException(InUse(settings));
    }

    /// <summary>Returns the error message for ports that are in use.</summary>
    public static string InUse(SiloSettings settings) => settings.MayMovePorts
        ? $"no pair of ports is free on {settings.AdvertisedAddress}, from {settings.SiloPort} and "
            + $"{settings.GatewayPort} to {settings.SiloPort + Pairs - 1} and {settings.GatewayPort + Pairs - 1}; "
            + "choose others with --silo-port N and --gateway-port N."
        : $"port {settings.SiloPort} or {settings.GatewayPort} on {settings.AdvertisedAddress} is in use; "
            + "choose others with --silo-port N and --gateway-port N.";

    /// <inheritdoc/>
    public void Participate(ISiloLifecycle lifecycle)
    {
        lifecycle.Subscribe(nameof(SiloPorts), LastStage, FreeAsync);
        lifecycle.Subscribe(nameof(Guard), ServiceLifecycleStage.Active, GuardAsync, FreeAsync);

        Task FreeAsync(CancellationToken _)
        {
            Free();
            return Task.CompletedTask;
        }

        Task GuardAsync(CancellationToken _)
        {
            _reserved[0] = Guard(Silo);
            _reserved[1] = Guard(Gateway);
            return Task.CompletedTask;
        }
    }

    /// <summary>Logs the ports once the server has started, unless they are those of the settings.</summary>
    public void LogWhenStarted(IHostApplicationLifetime lifetime, ILogger<SiloPorts> log)
    {
        if (_moved)
        {
            lifetime.ApplicationStarted.Register(() => LogPorts(log, Silo, Gateway));
        }
    }

    /// <summary>Frees the ports for Orleans.</summary>
    public void Free() => Array.ForEach(_reserved, static socket => socket?.Dispose());

    public void Dispose() => Free();

    /// <summary>Binds a second socket to Orleans' port and then turns off port sharing on it, so that Linux refuses the
    /// port to other programs. Returns null if that is not possible.</summary>
    private Socket? Guard(int port)
    {
        if (port == 0 || !OperatingSystem.IsLinux())
        {
            return null;
        }

        var guard = new Socket(_address.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
        try
        {
            guard.SetSocketOption(SocketOptionLevel.Socket, SocketOptionName.ReuseAddress, true);
            guard.Bind(new IPEndPoint(_address, port));
            guard.SetSocketOption(SocketOptionLevel.Socket, SocketOptionName.ReuseAddress, false);

            // Linux caches that all sockets on the port allow sharing, until one that does not allow it is bound.
            using var other = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
            other.Bind(new IPEndPoint(new IPAddress([127, 0, 0, 254]), port));
            return guard;
        }
        catch (SocketException)
        {
            guard.Dispose();
            return null;
        }
    }

    private static bool TryReserve(IPAddress address, int port, out Socket? reserved)
    {
        reserved = new Socket(address.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
        try
        {
            // A socket that is bound but not listening would not block other programs.
            reserved.Bind(new IPEndPoint(address, port));
            reserved.Listen();
            return true;
        }
        catch (SocketException failure)
        {
            reserved.Dispose();
            reserved = null;
            return failure.SocketErrorCode == SocketError.AddressAlreadyInUse
                ? false
                : throw new ServerHostException($"port {port} of {address} (Silo:AdvertisedIp): {failure.Message}.");
        }
    }

    [LoggerMessage(4003, LogLevel.Information,
        "The default ports are in use: this silo uses port {Silo}, and port {Gateway} for Orleans clients.")]
    private static partial void LogPorts(ILogger log, int silo, int gateway);
}

using System.Net;
using System.Net.NetworkInformation;
using System.Net.Sockets;

namespace LockActors.Silo.Settings;

/// <summary>Finds the externally reachable address of this machine or Docker container.</summary>
internal static class HostAddress
{
    /// <summary>The first IPv4 address of an interface that is up and is no loopback; loopback when there is
    /// none.</summary>
    public static IPAddress Find() => NetworkInterface.GetAllNetworkInterfaces()
        .Where(static card => card.OperationalStatus == OperationalStatus.Up
            && card.NetworkInterfaceType != NetworkInterfaceType.Loopback)
        .SelectMany(static card => card.GetIPProperties().UnicastAddresses)
        .Select(static unicast => unicast.Address)
        .FirstOrDefault(static address => address.AddressFamily == AddressFamily.InterNetwork, IPAddress.Loopback);
}

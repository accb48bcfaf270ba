using System.Net.Sockets;
using LockActors.TestKit;

namespace LockActors.Upgrade;

/// <summary>A load balancer for the HTTP clients. Each connection goes to the next ready silo that accepts it.
/// </summary>
internal sealed class Balancer(IReadOnlyList<Silo> silos) : TcpRelay(port: 0)
{
    private int _next;

    public string Address => $"http://{EndPoint}";

    protected override async Task<TcpClient> ConnectAsync(TcpClient client)
    {
        for (var tries = 0; tries < silos.Count; tries++)
        {
            var silo = silos[Interlocked.Increment(ref _next) % silos.Count];
            try
            {
                if (silo.IsReady)
                {
                    return await ConnectAsync(silo.Port);
                }
            }
            catch (SocketException)
            {
                // The silo is shutting down, so the next one serves.
            }
        }

        throw new IOException("No silo is ready.");
    }
}

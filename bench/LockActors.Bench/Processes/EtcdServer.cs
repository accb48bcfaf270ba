using System.Net;
using LockActors.TestKit;

namespace LockActors.Bench.Processes;

/// <summary>One etcd node on free loopback ports. Its data is on a memory disk, because Redis does not write to disk
/// here either. Disposing kills it and deletes the data.</summary>
internal sealed class EtcdServer : IDisposable
{
    private readonly string _folder = $"/dev/shm/lockactors-etcd-{Guid.NewGuid():N}";

    public EtcdServer()
    {
        var ports = FreePorts.Find(2);
        var clients = $"http://{IPAddress.Loopback}:{ports[0]}";
        var peers = $"http://{IPAddress.Loopback}:{ports[1]}";
        string[] command =
        [
            "etcd", "--data-dir", _folder, "--listen-client-urls", clients, "--advertise-client-urls", clients,
            "--listen-peer-urls", peers, "--initial-advertise-peer-urls", peers,
            "--initial-cluster", $"default={peers}", "--logger", "zap", "--log-level", "error",
        ];
        Process = new ServerProcess("etcd", command, ports[0]);
    }

    public static bool IsInstalled => Executables.Find("etcd") is not null;

    public ServerProcess Process { get; }

    public Task WaitUntilReadyAsync(CancellationToken cancellationToken) =>
        Process.GetAsync("/health", cancellationToken);

    public void Dispose()
    {
        Process.Dispose();
        if (Directory.Exists(_folder))
        {
            Directory.Delete(_folder, recursive: true);
        }
    }
}

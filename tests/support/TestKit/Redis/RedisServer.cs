using System.Diagnostics;
using System.Net;

namespace LockActors.TestKit;

/// <summary>A redis-server process of the test's own, on a free loopback port and a folder of its own.</summary>
public sealed partial class RedisServer : IAsyncDisposable
{
    private const int StartAttempts = 5;
    private static readonly string? Executable = Executables.Find("redis-server");
    private readonly RedisServerOptions _options;
    private readonly string _folder = Directory.CreateTempSubdirectory("lockactors-redis-").FullName;
    private readonly ReplicationPath? _relay;
    private Process? _process;
    private string[] _restartArguments = [];

    private RedisServer(RedisServerOptions options)
    {
        _options = options;

        // The server announces the relay's port, so the relay exists before the server has a port.
        _relay = options.Latency > TimeSpan.Zero ? new(port: 0, options.Latency) : null;
        AppDomain.CurrentDomain.ProcessExit += KillAtExit;
    }

    /// <summary>Why Redis tests are skipped; null when they run.</summary>
    public static string? WhyMissing => Executable is null ? "redis-server is not on PATH" : null;

    /// <summary>The port on 127.0.0.1. It stays the same over restarts.</summary>
    public int Port { get; private set; }

    /// <summary>Where to connect: <c>127.0.0.1:port</c>.</summary>
    public string EndPoint => $"{IPAddress.Loopback}:{Port}";

    /// <summary>The port that the server announces to Sentinel and to a Redis Cluster. With a
    /// <see cref="RedisServerOptions.Latency"/> it is a relay's, and otherwise <see cref="Port"/>.</summary>
    public int AnnouncedPort => _relay?.Port ?? Port;

    /// <summary>The address of <see cref="AnnouncedPort"/>.</summary>
    public string AnnouncedEndPoint => $"{IPAddress.Loopback}:{AnnouncedPort}";

    /// <summary>True from start to kill, frozen or not.</summary>
    public bool IsRunning => _process is { HasExited: false };

    /// <summary>Starts a server and waits until it answers.</summary>
    public static async Task<RedisServer> StartAsync(RedisServerOptions? options = null)
    {
        var server = new RedisServer(options ?? new RedisServerOptions());
        try
        {
            await server.StartOnFreePortAsync();
            return server;
        }
        catch
        {
            await server.DisposeAsync();
            throw;
        }
    }

    /// <summary>Ends the process at once, as a crash does (SIGKILL). Does nothing when it is not running.</summary>
    public async Task KillAsync()
    {
        if (_process is null)
        {
            return;
        }

        _process.Kill();
        await _process.WaitForExitAsync();
        RemoveClock(_process);
        _process.Dispose();
        _process = null;
    }

    /// <summary>Stops the process without ending it (SIGSTOP): connections stay open and nothing answers.</summary>
    public Task FreezeAsync() => Running().FreezeAsync();

    /// <summary>Lets a frozen process go on (SIGCONT).</summary>
    public Task ThawAsync() => Running().ThawAsync();

    /// <summary>Kills the server and starts it again on the same port.</summary>
    /// <param name="keepData">True needs <see cref="RedisServerOptions.Durable"/>; false starts empty.</param>
    /// <param name="arguments">Further arguments of redis-server, until the next restart.</param>
    public async Task RestartAsync(bool keepData, params string[] arguments)
    {
        if (keepData && !_options.Durable)
        {
            throw new InvalidOperationException("Only a durable server keeps its data over a kill.");
        }

        await KillAsync();
        if (!keepData)
        {
            await ClearFolderAsync();
        }

        _restartArguments = arguments;
        await RestartWithItsFolderAsync();
    }

    /// <summary>Kills the server and starts it again with its files. A server that is not durable loses its data, and
    /// stays a member of its cluster.</summary>
    public async Task RestartWithItsFolderAsync()
    {
        await KillAsync();
        if (!await TryStartAsync(Port))
        {
            throw new InvalidOperationException($"redis-server ended at its restart:\n{ReadLog()}");
        }
    }

    public async ValueTask DisposeAsync()
    {
        AppDomain.CurrentDomain.ProcessExit -= KillAtExit;
        await KillAsync();
        await (_relay?.DisposeAsync() ?? default);
        FreePorts.Release(Port);
        await Folders.DeleteAsync(_folder);
    }

    private async Task StartOnFreePortAsync()
    {
        // A program outside these tests may take the port between the look and the start; then redis-server ends and
        // the next try looks for another port.
        for (var attempt = 0; attempt < StartAttempts; attempt++)
        {
            var port = FreePorts.Find(1)[0];
            if (await TryStartAsync(port))
            {
                Port = port;
                _relay?.LeadTo(this);
                FreePorts.Reserve(port);
                if (!_options.MayHaveForgotten)
                {
                    await ServeAtOnceAsync();
                }

                return;
            }
        }

        throw new InvalidOperationException($"redis-server ended {StartAttempts} times at its start:\n{ReadLog()}");
    }

    private async Task ClearFolderAsync()
    {
        await Folders.DeleteAsync(_folder);
        Directory.CreateDirectory(_folder);
    }

    private void KillAtExit(object? sender, EventArgs e)
    {
        _process?.Kill();
        Folders.TryDelete(_folder);
    }
}

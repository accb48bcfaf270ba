using System.Diagnostics;
using System.Net;

namespace LockActors.TestKit;

/// <summary>A PgBouncer of the test's own, before a <see cref="PostgresServer"/>.</summary>
public sealed class PgBouncer : IAsyncDisposable
{
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(1);
    private static readonly string? Executable =
        Executables.Find("pgbouncer") ?? (File.Exists("/usr/sbin/pgbouncer") ? "/usr/sbin/pgbouncer" : null);

    private readonly DirectoryInfo _folder;
    private readonly Process _process;
    private readonly int _port;

    private PgBouncer(DirectoryInfo folder, Process process, int port)
    {
        (_folder, _process, _port) = (folder, process, port);
        _process.OutputDataReceived += static (_, _) => { };
        _process.ErrorDataReceived += static (_, _) => { };
        _process.BeginOutputReadLine();
        _process.BeginErrorReadLine();
    }

    /// <summary>Why its tests are skipped; null when they run.</summary>
    public static string? WhyMissing =>
        PostgresServer.WhyMissing ?? (Executable is null ? "pgbouncer is neither on PATH nor in /usr/sbin" : null);

    /// <summary>Starts one and waits until it listens.</summary>
    /// <param name="postgres">The server behind it.</param>
    /// <param name="mode">Its <c>pool_mode</c>: <c>session</c> or <c>transaction</c>.</param>
    /// <param name="ignored">Its <c>ignore_startup_parameters</c>. Default: none.</param>
    public static async Task<PgBouncer> StartAsync(PostgresServer postgres, string mode, string ignored = "")
    {
        ArgumentNullException.ThrowIfNull(postgres);
        var port = FreePorts.Find(1)[0];
        var folder = Directory.CreateTempSubdirectory("lockactors-pgbouncer-");
        var settings = Path.Combine(folder.FullName, "pgbouncer.ini");
        await File.WriteAllTextAsync(
            settings,
            $"""
            [databases]
            * = host={IPAddress.Loopback} port={postgres.Port}
            [pgbouncer]
            listen_addr = {IPAddress.Loopback}
            listen_port = {port}
            unix_socket_dir =
            auth_type = trust
            auth_file = {folder.FullName}/users
            pool_mode = {mode}
            ignore_startup_parameters = {ignored}
            """);
        await File.WriteAllTextAsync(Path.Combine(folder.FullName, "users"), "\"postgres\" \"\"\n\"app\" \"\"\n");
        if (OperatingSystem.IsLinux())
        {
            // It reads them as the user that it runs as.
            File.SetUnixFileMode(folder.FullName, (UnixFileMode)0b111_101_101);
        }

        var server = new PgBouncer(folder, Process.Start(PostgresServer.AsItsUser(Executable!, settings))!, port);
        await Poll.UntilAsync(server.ListensAsync, $"pgbouncer on port {port}", Patience);
        return server;
    }

    /// <summary>The connection string that leads through it.</summary>
    /// <param name="postgres">The server behind it.</param>
    public string Connection(PostgresServer postgres)
    {
        ArgumentNullException.ThrowIfNull(postgres);
        return postgres.Connection.Replace($"Port={postgres.Port}", $"Port={_port}", StringComparison.Ordinal);
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        _process.Kill();
        await _process.WaitForExitAsync();
        _process.Dispose();
        _folder.Delete(recursive: true);
    }

    private async Task<bool> ListensAsync()
    {
        if (_process.HasExited)
        {
            throw new InvalidOperationException($"pgbouncer ended at its start on port {_port}.");
        }

        return await FreePorts.AcceptsAsync(_port);
    }
}

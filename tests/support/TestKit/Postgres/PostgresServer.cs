using System.Diagnostics;
using System.Net;
using Npgsql;

namespace LockActors.TestKit;

/// <summary>A PostgreSQL of the test's own, on a free loopback port and a folder of its own.</summary>
public sealed class PostgresServer : IAsyncDisposable
{
    private const string User = "postgres";
    private const int StartAttempts = 5;
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(1);
    private static readonly string? Bin = FindBin();
    private static readonly string? AsUser = Environment.UserName == "root" ? Executables.Find("setpriv") : null;

    private readonly string _folder = Path.Combine(Path.GetTempPath(), $"lockactors-postgres-{Guid.NewGuid():N}");
    private Process? _process;
    private int _databases;

    private PostgresServer() => AppDomain.CurrentDomain.ProcessExit += KillAtExit;

    /// <summary>Why PostgreSQL tests are skipped; null when they run.</summary>
    public static string? WhyMissing => Bin is null
        ? "postgres, initdb and pg_basebackup are neither on PATH nor in /usr/lib/postgresql"
        : Environment.UserName == "root" && AsUser is null ? "PostgreSQL does not run as root, and setpriv is missing"
        : null;

    /// <summary>The port on 127.0.0.1. It stays the same over restarts.</summary>
    public int Port { get; private set; }

    /// <summary>The database that <see cref="Connection"/> names.</summary>
    public string Database { get; private set; } = User;

    /// <summary>A connection string of Npgsql.</summary>
    public string Connection => $"Host={IPAddress.Loopback};Port={Port};Username={User};Database={Database}";

    /// <summary>The same for what a test does by itself, which a busy machine may keep waiting.</summary>
    public string PatientConnection => $"{Connection};Pooling=false;Timeout=60;Command Timeout=60";

    /// <summary>From start to kill.</summary>
    public bool IsRunning => _process is { HasExited: false };

    /// <summary>Starts a server and waits until it answers.</summary>
    public static async Task<PostgresServer> StartAsync()
    {
        var server = new PostgresServer();
        try
        {
            await RunAsync("initdb", "-D", server._folder, "-U", User, "--auth=trust", "--no-sync", "-E", "UTF8");
            await server.StartOnFreePortAsync();
            return server;
        }
        catch
        {
            await server.DisposeAsync();
            throw;
        }
    }

    /// <summary>Starts it after a kill, with what it had committed.</summary>
    public async Task StartAgainAsync()
    {
        if (!await TryStartAsync())
        {
            throw new InvalidOperationException($"PostgreSQL ended at its start on port {Port}.");
        }
    }

    /// <summary>Restarts it as a standby, with a copy of another server's data.</summary>
    public async Task FollowAsync(PostgresServer primary)
    {
        ArgumentNullException.ThrowIfNull(primary);
        await KillAsync();
        await Folders.DeleteAsync(_folder);
        await RunAsync(
            "pg_basebackup", "-D", _folder, "-h", $"{IPAddress.Loopback}", "-p", $"{primary.Port}", "-U", User,
            "--write-recovery-conf", "--checkpoint=fast", "--no-sync");
        await StartAgainAsync();
    }

    /// <summary>Makes a new, empty database, to which connections go from now on.</summary>
    public async Task RenewDatabaseAsync()
    {
        var name = $"test{++_databases}";
        await ExecuteAsync($"CREATE DATABASE {name}");
        Database = name;
    }

    private async Task StartOnFreePortAsync()
    {
        // A program outside these tests may take the port between the look and the start; then PostgreSQL ends and the
        // next try looks for another port.
        for (var attempt = 0; attempt < StartAttempts; attempt++)
        {
            Port = FreePorts.Find(1)[0];
            if (await TryStartAsync())
            {
                FreePorts.Reserve(Port);
                return;
            }
        }

        throw new InvalidOperationException($"PostgreSQL ended {StartAttempts} times at its start.");
    }

    /// <summary>False when PostgreSQL ended instead of answering.</summary>
    private async Task<bool> TryStartAsync()
    {
        // What is written is for the kernel to keep: a kill of the process loses nothing.
        _process = Process.Start(Command(
            "postgres", "-D", _folder, "-p", $"{Port}", "-c", "listen_addresses=127.0.0.1",
            "-c", "unix_socket_directories=", "-c", "fsync=off"))!;
        _process.OutputDataReceived += static (_, _) => { };
        _process.ErrorDataReceived += static (_, _) => { };
        _process.BeginOutputReadLine();
        _process.BeginErrorReadLine();
        await Poll.UntilAsync(
            async () => !IsRunning || await AnswersAsync(), $"PostgreSQL on port {Port}", Patience);
        if (IsRunning)
        {
            return true;
        }

        _process.Dispose();
        _process = null;
        return false;
    }

    /// <summary>Ends it at once, as a crash does. Does nothing when it is not running.</summary>
    public async Task KillAsync()
    {
        if (_process is null)
        {
            return;
        }

        _process.Quit();
        await _process.WaitForExitAsync();
        _process.Dispose();
        _process = null;
    }

    /// <summary>Runs a statement.</summary>
    public async Task ExecuteAsync(string sql)
    {
        await using var source = NpgsqlDataSource.Create(PatientConnection);
        await using var command = source.CreateCommand(sql);
        await command.ExecuteNonQueryAsync();
    }

    /// <summary>Asks for a number.</summary>
    public async Task<long> CountAsync(string sql)
    {
        await using var source = NpgsqlDataSource.Create(PatientConnection);
        await using var command = source.CreateCommand(sql);
        return Convert.ToInt64(await command.ExecuteScalarAsync(), System.Globalization.CultureInfo.InvariantCulture);
    }

    public async ValueTask DisposeAsync()
    {
        AppDomain.CurrentDomain.ProcessExit -= KillAtExit;
        await KillAsync();
        FreePorts.Release(Port);
        await Folders.DeleteAsync(_folder);
    }

    private static string? FindBin()
    {
        var installed = Directory.Exists("/usr/lib/postgresql")
            ? Directory.GetDirectories("/usr/lib/postgresql").Select(static version => Path.Combine(version, "bin"))
            : [];
        var onPath = Executables.Find("initdb") is { } path ? [Path.GetDirectoryName(path)!] : Array.Empty<string>();
        return onPath.Concat(installed.OrderDescending(StringComparer.Ordinal)).FirstOrDefault(
            static folder => File.Exists(Path.Combine(folder, "initdb"))
                && File.Exists(Path.Combine(folder, "postgres"))
                && File.Exists(Path.Combine(folder, "pg_basebackup")));
    }

    private static async Task RunAsync(string program, params string[] args)
    {
        using var process = Process.Start(Command(program, args))!;
        var output = process.StandardOutput.ReadToEndAsync();
        var errors = await process.StandardError.ReadToEndAsync();
        await process.WaitForExitAsync();
        if (process.ExitCode != 0)
        {
            throw new InvalidOperationException($"{program} failed: {errors}{await output}");
        }
    }

    private static ProcessStartInfo Command(string program, params string[] args) =>
        AsItsUser(Path.Combine(Bin ?? throw new InvalidOperationException(WhyMissing), program), args);

    /// <summary>Runs a program that refuses to run as root.</summary>
    internal static ProcessStartInfo AsItsUser(string path, params string[] args)
    {
        string[] line = AsUser is null
            ? [path, .. args]
            : [AsUser, $"--reuid={User}", $"--regid={User}", "--clear-groups", path, .. args];
        return new ProcessStartInfo(line[0], line[1..])
        {
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            WorkingDirectory = Path.GetTempPath(),
        };
    }

    private async Task<bool> AnswersAsync()
    {
        try
        {
            // The port may have gone to another server.
            return await CountAsync(
                $"SELECT count(*) FROM pg_settings WHERE name = 'data_directory' AND setting = '{_folder}'") == 1;
        }
        catch (NpgsqlException)
        {
            return false;
        }
    }

    private void KillAtExit(object? sender, EventArgs e)
    {
        if (IsRunning)
        {
            _process!.Quit();
        }

        Folders.TryDelete(_folder);
    }
}

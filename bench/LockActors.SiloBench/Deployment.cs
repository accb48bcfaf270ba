using LockActors.TestKit;

namespace LockActors.SiloBench;

/// <summary>The processes of one run of a measurement. Disposing it ends them, and writes their output to a file.
/// </summary>
internal sealed class Deployment : IAsyncDisposable
{
    private readonly string _logFile;
    private readonly List<(string Name, ChildProcess Child)> _processes = [];
    private readonly List<string> _notes = [];
    private readonly List<string> _folders = [];

    public Deployment(string logFile)
    {
        _logFile = logFile;
        AppDomain.CurrentDomain.ProcessExit += EndAll;
    }

    /// <summary>The command that starts this program again.</summary>
    public static string[] Self => ["dotnet", typeof(Deployment).Assembly.Location];

    public RedisServer[] Masters { get; private set; } = [];

    public async Task StartRedisAsync(int masters, TimeSpan latency)
    {
        Masters = await Task.WhenAll(
            Enumerable.Range(0, masters).Select(_ => RedisServer.StartAsync(new() { Latency = latency })));
        await Task.WhenAll(Masters.Select(QuorumMarker.AdmitAsync));
    }

    public ChildProcess Start(string name, IEnumerable<string> command)
    {
        _processes.Add((name, new(Executables.Of(command))));
        return _processes[^1].Child;
    }

    /// <summary>Creates a folder on a memory disk, if there is one, because Redis does not write to disk here either.
    /// </summary>
    public string CreateDataFolder()
    {
        var parent = Directory.Exists("/dev/shm") ? "/dev/shm" : Path.GetTempPath();
        _folders.Add(Directory.CreateDirectory(Path.Combine(parent, $"lockactors-{Guid.NewGuid():N}")).FullName);
        return _folders[^1];
    }

    /// <summary>Adds a line to the log file, with the time as the processes print it.</summary>
    public void Note(string text) => _notes.Add($"{TimeProvider.System.GetLocalNow():mm:ss.f} {text}");

    /// <summary>How often all processes together have logged an event of LockActors.</summary>
    public int CountEvents(int id) => _processes.SelectMany(static process => process.Child.Lines).Count(line =>
        line.Contains($"[{id}]", StringComparison.Ordinal) && line.Contains(": LockActors.", StringComparison.Ordinal));

    public async ValueTask DisposeAsync()
    {
        AppDomain.CurrentDomain.ProcessExit -= EndAll;
        EndAll(null, EventArgs.Empty);
        await Task.WhenAll(Masters.Select(static server => server.DisposeAsync().AsTask()));
    }

    private void EndAll(object? sender, EventArgs e)
    {
        string[] log = [.. _notes, .. _processes.SelectMany(static one => one.Child.Lines.Prepend($"== {one.Name}"))];
        _processes.ForEach(static process => process.Child.Process.Kill());
        foreach (var (_, child) in _processes)
        {
            child.Process.WaitForExit(ChildProcess.Patience);
            child.Dispose();
        }

        _folders.ForEach(static folder => Directory.Delete(folder, recursive: true));
        File.WriteAllLines(_logFile, log);
    }
}

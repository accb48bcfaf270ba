using LockActors.Actors;
using LockActors.TestKit;
using Microsoft.Data.Sqlite;

namespace LockActors.Sqlite.Tests;

/// <summary>Tests that have a file each. Every service over it stands for a process, and all have one clock.</summary>
public abstract class FileTestBase : IAsyncLifetime
{
    private protected static readonly TimeSpan Minute = TimeSpan.FromMinutes(1);

    private readonly TempFolder _folder = new();
    private readonly List<(LocalLockService Service, FileLeaseStore Store)> _processes = [];

    private protected SimClock Clock { get; } = new();

    private protected string Path => _folder.PathOf("locks.db");

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync()
    {
        await EndAllAsync();
        await _folder.DisposeAsync();
    }

    private protected static Task<AcquireReply> AskAsync(
        ILockService service, LockMode mode = LockMode.Exclusive, int permits = 1, bool waits = false,
        string key = "a", TimeSpan waited = default) => service.AcquireAsync(key, new()
        {
            Id = RequestId.New(),
            Holder = HolderName.Parse("ann"),
            Mode = mode,
            Limit = mode == LockMode.Semaphore ? 3 : 0,
            Permits = permits,
            Wait = waits ? Minute : TimeSpan.Zero,
            WaitedFor = waited,
        }).AsTask().Soon();

    private protected LocalLockService Process(SimClock? clock = null, TimeSpan? timeout = null)
    {
        var store = new FileLeaseStore(Path, clock ?? Clock, timeout ?? Minute) { Linger = TimeSpan.Zero };
        _processes.Add((new(new() { Store = store }, clock ?? Clock), store));
        return _processes[^1].Service;
    }

    private protected async Task EndAllAsync()
    {
        foreach (var (service, store) in _processes)
        {
            service.Dispose();
            await store.DisposeAsync();
        }
    }

    private protected SqliteConnection Connect()
    {
        var connection = new SqliteConnection($"Data Source={Path};Pooling=false");
        connection.Open();
        return connection;
    }

    private protected object? Sql(string text)
    {
        using var connection = Connect();
        return new SqliteCommand(text, connection).ExecuteScalar();
    }
}

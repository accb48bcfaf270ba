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

    private protected string Folder => PathOf("data");

    private protected string Path => PathOf("data/locks.db");

    public Task InitializeAsync()
    {
        Directory.CreateDirectory(Folder);
        return Task.CompletedTask;
    }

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

    private protected static async Task AssertUnavailableAsync(ILockService process, string cause)
    {
        var reply = await AskAsync(process, key: "free");
        Assert.Equal(LockOutcome.Unavailable, reply.Outcome);
        Assert.Contains(cause, reply.Cause);
    }

    private protected string PathOf(string name) => _folder.PathOf(name);

    /// <summary>Holds the lock "a" on the machine's clock, for longer than another process may take to start.</summary>
    private protected async Task<(LocalLockService Service, LeaseId Lease)> HoldAsync(string? path = null)
    {
        var service = Process(TimeProvider.System, path: path);
        var reply = await service.AcquireAsync("a", new() { Id = RequestId.New(), Ttl = 10 * Minute });
        return (service, reply.Grant!.LeaseId);
    }

    private protected LocalLockService Process(
        TimeProvider? clock = null, TimeSpan? timeout = null, string? path = null)
    {
        var store = new FileLeaseStore(path ?? Path, clock ?? Clock, timeout ?? Minute);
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

        _processes.Clear();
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

using LockActors.Actors;
using LockActors.Engine;
using LockActors.Sqlite;
using LockActors.TestKit;

namespace LockActors.Simulation.Swarm;

/// <summary>The product's own store for a lease file. The file is a real one, which every process opens for itself.
/// </summary>
internal sealed class FileStore : Store
{
    private readonly World _world;
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("lockactors-swarm-");
    private readonly List<LeaseFile> _files = [];

    /// <summary>The connection through which the checker reads.</summary>
    private readonly LeaseFile _observer;

    public FileStore(World world)
    {
        _world = world;
        Servers = [new(world.Simulator)];
        _observer = new(Path.Combine(_folder.FullName, "locks.db"), world.TrueTime);
        _files.Add(_observer);
    }

    /// <summary>Raised when a process has changed a row.</summary>
    public event Action? Committed;

    public override List<ServerAccess> Servers { get; }

    public override RestoredLease? Lease => Leases.MaxBy(static lease => lease.Left);

    public override RestoredLease[] Leases => Load().Leases;

    public override bool IsInGracePeriod => false;

    /// <summary>The monotonic clock of the machine, which all its processes share.</summary>
    public TimeSpan Now => _world.Simulator.Now;

    public override ILeaseStore Connect(Node process) => new FileLeaseStore(_observer.Path, process, file =>
    {
        _files.Add(file);
        return new SimulatedFileWriter(this, file, new(_world, process, Servers[0]) { KeepsOrder = true });
    });

    public override void Restart(TimeSpan downtime, bool keepsOlderData) => throw new NotSupportedException();

    public override bool TakeFromOutside(TimeSpan ttl) => false;

    public override void Close()
    {
        _files.ForEach(static file => file.Dispose());
        _folder.Delete(recursive: true);
    }

    /// <summary>Runs one transaction of a process. No run has a power failure, so none is flushed.</summary>
    public void Change(Node process, LeaseFile file, LockKey key, Action<LockRow, TimeSpan> edit)
    {
        var before = key == Some.Key ? Lease : null;
        var isChanged = false;
        Assert.True(file.TryBegin(flushes: false), "another transaction is open");
        file.Change(key, Now, (row, now) =>
        {
            edit(row, now);
            isChanged = row.IsChanged;
        });
        file.Commit();

        if (key == Some.Key)
        {
            Upgrades.AddRange(before is { Lease.IsOfGroup: true } && IsUpgrade(before, Lease) ? [Now] : []);
            _world.Trail?.Add($"    {key}: {process} {(isChanged ? "writes" : "reads")} {Describe()}");
        }

        if (isChanged)
        {
            Committed?.Invoke();
        }
    }

    private StoredState Load() => _observer.Describe(Some.Key, _observer.Read(Some.Key.Value, Now), Now);

    private string Describe() => $"counter {Load().Fence.Value}, "
        + $"{_observer.Read(Some.Key.Value, Now).Line.Count} waiting: "
        + string.Join(", ", Leases.Select(lease => _world.Formatter.Format(lease)).DefaultIfEmpty("free"));
}

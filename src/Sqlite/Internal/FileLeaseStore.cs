using LockActors.Actors;
using LockActors.Actors.Monitoring;
using LockActors.Engine;
using LockActors.Monitoring;
using Microsoft.Extensions.Logging;

namespace LockActors.Sqlite;

/// <summary>Stores leases in a SQLite file that the processes of one machine share. A grant or a renewal is answered
/// once it is on disk.</summary>
internal sealed class FileLeaseStore
    : ILeaseStore, ILeaseStoreHealth, IListableLeaseStore, IMayLoseData, IHasStoreFindings, IAsyncDisposable,
        IDisposable
{
    public static readonly TimeSpan UsualTimeout = TimeSpan.FromSeconds(5);

    private readonly Guid _process;
    private readonly string _path;
    private readonly TimeProvider _time;
    private readonly FileWatchPoller _watches;
    private readonly LeaseFile _file;
    private readonly IFileWriter _writer;

    /// <exception cref="IOException">The file cannot be used for leases.</exception>
    public FileLeaseStore(string path, TimeProvider time, TimeSpan timeout)
        : this(path, time, file => new FileWriter(file, new(Guid.NewGuid()), time, timeout))
    {
    }

    /// <exception cref="IOException">The file cannot be used for leases.</exception>
    public FileLeaseStore(string path, TimeProvider time, Func<LeaseFile, IFileWriter> createWriter)
    {
        _path = Path.GetFullPath(path);
        if (TrailingWhiteSpace.Of(_path) is { } end && !Path.Exists(_path) && Path.Exists(_path.TrimEnd()))
        {
            throw new IOException(
                $"{_path.TrimEnd()}: the path ends with {end}, so it would create a second lease file; remove it");
        }

        _time = time;
        _file = new(_path, time);
        _writer = createWriter(_file);
        _watches = _writer.Watches;
        _process = _watches.Process;
    }

    /// <summary>The open file, for tests that inspect it while no call is in flight.</summary>
    public LeaseFile File => _file;

    public IStoreListing Listing => new FileListing(_writer);

    public bool IsDurable => true;

    public bool PlacesUnseen => true;

    public bool SharesReaders => true;

    public bool RecordsHolders => true;

    public string Kind => "file";

    /// <summary>The type of the file system, if other machines may share it and the application has not allowed that.
    /// </summary>
    private string? SharedFileSystem { get; init; }

    /// <summary>Resolves the service that uses this store, which may have pending releases when the process
    /// exits.</summary>
    public Func<LocalLockService?>? Service { get; set; }

    /// <summary>Opens a file that other processes may use too, and flushes pending releases at process exit.</summary>
    public static FileLeaseStore OpenShared(FileLeaseOptions file, TimeProvider time)
    {
        var name = file.AllowNetworkFileSystem ? null : NetworkFileSystemDetector.SharedNameOf(file.Path);
        if (name is not null && NetworkFileSystemDetector.IsNetworkDrive(file.Path, name))
        {
            throw new IOException(
                $"{file.Path}: the file is on a network file system ({name}), where machines would not exclude each "
                + "other; name one on a local disk. If only this machine opens the file, set "
                + $"{nameof(FileLeaseOptions)}.{nameof(FileLeaseOptions.AllowNetworkFileSystem)}");
        }

        var store = new FileLeaseStore(file.Path, time, UsualTimeout) { SharedFileSystem = name };
        AppDomain.CurrentDomain.ProcessExit += store.OnExit;
        return store;
    }

    /// <summary>Warns if the file may be shared with other machines, its path seems mistyped, or its latest commits are
    /// kept outside its mount.</summary>
    public void WarnOfUnsafePlace(ILoggerFactory? log)
    {
        foreach (var finding in log is null ? [] : Findings())
        {
            finding.LogIfNew(log!.CreateLogger<FileLeaseStore>(), earlier: []);
        }
    }

    public ValueTask<IReadOnlyList<StoreFinding>?> ReadFindingsAsync(CancellationToken cancellationToken) =>
        new([.. Findings().Select(static finding => finding.Value)]);

    private IEnumerable<LoggedFinding> Findings()
    {
        if (SharedFileSystem is { } type)
        {
            yield return new(Kind, StoreFindingLevel.Warning, log => log.FileMayBeShared(_path, type));
        }

        if (TrailingWhiteSpace.Of(_path) is { } end)
        {
            yield return new(Kind, StoreFindingLevel.Warning, log => log.PathEndsWithWhiteSpace(_path.TrimEnd(), end));
        }

        if (_file.IsMountedAlone)
        {
            yield return new(Kind, StoreFindingLevel.Warning, log => log.FileMountedAlone(_path));
        }
    }

    /// <inheritdoc cref="LeaseFile.TryBecomeServer"/>
    public bool TryBecomeServer() => _file.TryBecomeServer();

    public ValueTask<StoreReply> PlaceAsync(LockKey key, StoreEffect effect) =>
        effect is { WaitedFor: not null, Old.IsNone: true } && _watches.Find(key) is { } watch
            ? watch.Polls.RunAsync(effect, _time, poll => PlaceNowAsync(key, poll))
            : PlaceNowAsync(key, effect);

    public ValueTask<StoreReply> ReplaceAsync(LockKey key, StoreEffect effect) => PlaceAsync(key, effect);

    public ValueTask<StoreReply> ExtendAsync(LockKey key, StoreEffect effect) =>
        effect.WaitedFor is not null && effect.Ttl == TimeSpan.Zero && _watches.Find(key) is { } watch
            ? watch.Polls.RunAsync(effect, _time, poll => ExtendNowAsync(key, poll))
            : ExtendNowAsync(key, effect);

    /// <summary>Removes a lease without a flush. If a power failure undoes that, the lease only stays until it
    /// expires.</summary>
    public ValueTask<StoreReply> RemoveAsync(LockKey key, StoreEffect effect) =>
        ChangeAsync(key, flushes: false, (row, now) => row.Remove(effect, _process, now));

    public async ValueTask<StoredState> LoadAsync(LockKey key)
    {
        var state = StoredState.Unknown;
        var failure = await _writer.ChangeAsync(key, flushes: false, Read).ConfigureAwait(false);
        return failure is null ? state : StoredState.Unanswered(failure);

        void Read(LockRow row, TimeSpan now) => state = _file.Describe(key, row, now);
    }

    /// <summary>Checks with a write, as a grant needs one. A full disk still serves reads.</summary>
    public ValueTask<string?> CheckAsync(LockKey spare) => _writer.ChangeAsync(
        spare,
        flushes: false,
        static (row, _) =>
        {
            row.Fence++;
            row.IsChanged = true;
        });

    public IDisposable? WatchOutside(LockKey key, Action onFreed)
    {
        var watch = _watches.Begin(key, onFreed, () => BackgroundWork.Watch(
            _writer.ChangeAsync(key, flushes: false, (row, _) => row.Leave(_process)).AsTask(), static _ => { }));
        _writer.Wake();
        return watch;
    }

    public object? GetService(Type serviceType) => serviceType == typeof(ILeaseRecallChannel) ? _watches.Recalls
        : serviceType.IsInstanceOfType(this) ? this
        : null;

    public async ValueTask<IReadOnlyList<StoreMaster>> AskAsync(CancellationToken cancellationToken = default)
    {
        var start = _time.Monotonic();
        var isUp = (await LoadAsync(Kind).AsTask().WaitAsync(cancellationToken).ConfigureAwait(false)).IsKnown;
        return [new() { EndPoint = _path, Up = isUp, Votes = isUp, Latency = isUp ? _time.Monotonic() - start : null }];
    }

    /// <summary>A file in a container without a volume is created anew at each start.</summary>
    public ValueTask<TimeSpan> ReadAgeAsync() => new(_time.GetUtcNow() - _file.Created ?? TimeSpan.MaxValue);

    public ValueTask DisposeAsync()
    {
        AppDomain.CurrentDomain.ProcessExit -= OnExit;
        return new(_writer.CloseAsync());
    }

    public void Dispose() => DisposeAsync().AsTask().Wait(UsualTimeout);

    /// <summary>Describes the store for error messages.</summary>
    public override string ToString() => $"the file {_path}";

    /// <summary>Completes pending releases, because a short program may exit without awaiting its last one.</summary>
    public async Task FinishAsync()
    {
        if (Service?.Invoke() is { } service)
        {
            await service.DisposeAsync().ConfigureAwait(false);
        }

        await LoadAsync(Kind).ConfigureAwait(false);
    }

    private void OnExit(object? sender, EventArgs e)
    {
        Client.LeaseCache.CloseAll(null);
        Task.WaitAny([FinishAsync()], 2 * UsualTimeout);
    }

    /// <summary>Enters the wait queue, but only if the actor watches the lock, because the end of the watch leaves the
    /// queue.</summary>
    private StoreReply Wait(LockKey key, in StoreEffect effect, LockRow row, TimeSpan now, in StoreReply reply)
    {
        if (effect.WaitedFor is { } waited && _watches.Find(key) is not null)
        {
            row.Enter(_process, waited, now);
        }

        return reply;
    }

    private ValueTask<StoreReply> PlaceNowAsync(LockKey key, StoreEffect effect) => ChangeAsync(key, true, (row, now) =>
    {
        if (effect.Lease.Tag.MayBeIdle)
        {
            _watches.Recalls.Listen(now);
        }

        var reply = row.Place(effect, _process, now);
        return reply.Refusal.Kind == StoreRefusalKind.HeldByOther ? Wait(key, effect, row, now, reply) : reply;
    });

    private ValueTask<StoreReply> ExtendNowAsync(LockKey key, StoreEffect effect) => ChangeAsync(
        key, effect.Ttl > TimeSpan.Zero, (row, now) => Wait(key, effect, row, now, row.Extend(effect, _process, now)));

    private async ValueTask<StoreReply> ChangeAsync(LockKey key, bool flushes, Func<LockRow, TimeSpan, StoreReply> edit)
    {
        var reply = StoreReply.Failed;
        var failure = await _writer.ChangeAsync(key, flushes, (row, now) => reply = edit(row, now))
            .ConfigureAwait(false);
        return failure is null ? reply : StoreReply.Unanswered(failure);
    }
}

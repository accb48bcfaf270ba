using LockActors.Engine;
using LockActors.Sqlite;

namespace LockActors.Simulation.Swarm;

/// <summary>Runs the transactions of one process as events of the simulation, in place of the writer's thread. It polls
/// the watches only when the file has changed, or one of them may be due.</summary>
internal sealed class SimulatedFileWriter : IFileWriter
{
    private const string Cause = "another process is paused while it writes to the file";

    private static readonly TimeSpan FirstPause = TimeSpan.FromMilliseconds(1);
    private static readonly TimeSpan LongestPause = StoreWaitQueue.MaxPollInterval / 4;

    private readonly FileStore _store;
    private readonly LeaseFile _file;
    private readonly StoreLink _link;

    /// <summary>Counts the calls of <see cref="Wake"/>, each of which ends the earlier series of polls.</summary>
    private int _series;

    public SimulatedFileWriter(FileStore store, LeaseFile file, StoreLink link)
    {
        _store = store;
        _file = file;
        _link = link;
        Watches = new(Guid.NewGuid(), link.Node);
        store.Committed += Wake;
    }

    public FileWatchPoller Watches { get; }

    public ValueTask<string?> ChangeAsync(LockKey key, bool flushes, Action<LockRow, TimeSpan> edit) =>
        RunAsync(() => _store.Change(_link.Node, _file, key, edit));

    public ValueTask<string?> ReadAsync(Action<LeaseFile, TimeSpan> read) => RunAsync(() => read(_file, _store.Now));

    public void Wake() => PollAfter(FirstPause, ++_series);

    /// <summary>The <see cref="FileStore"/> closes all files when the run is over.</summary>
    public Task CloseAsync() => Task.CompletedTask;

    private async ValueTask<string?> RunAsync(Action transaction)
    {
        var isCommitted = await _link.CallAsync(() =>
        {
            transaction();
            return true;
        });
        return isCommitted ? null : Cause;
    }

    private void PollAfter(TimeSpan pause, int series) => _link.Node.After(pause, () =>
    {
        if (series == _series && Watches.Poll(_file, _store.Now, _store.Now) != Timeout.InfiniteTimeSpan)
        {
            PollAfter(TimeMath.Earlier(4 * pause, LongestPause), series);
        }
    });
}

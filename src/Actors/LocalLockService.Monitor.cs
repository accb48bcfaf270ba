using System.Runtime.CompilerServices;
using LockActors.Actors.Monitoring;
using LockActors.Monitoring;

namespace LockActors.Actors;

public sealed partial class LocalLockService
{
    private static readonly TimeSpan EventTick = TimeSpan.FromMilliseconds(50);

    /// <inheritdoc/>
    public ValueTask<LockOverview> OverviewAsync(CancellationToken cancellationToken = default) =>
        new(_table.Monitor.Overview(_table.Index.All()));

    /// <inheritdoc/>
    public ValueTask<LockActivity> ActivityAsync(LockKey key, CancellationToken cancellationToken = default) =>
        new(_table.Monitor.Activity(key, _table.Find(key)));

    /// <inheritdoc/>
    public ValueTask<LockCluster> ClusterAsync(CancellationToken cancellationToken = default) =>
        _table.Monitor.DescribeAsync(
            _table.Monitor.Source,
            Environment.MachineName,
            _table.Index.All(),
            _table.Store,
            withMasters: true,
            cancellationToken);

    /// <inheritdoc/>
    public async IAsyncEnumerable<LockEventBatch> EventsAsync(
        LockEventPosition? after = null, [EnumeratorCancellation] CancellationToken cancellationToken = default)
    {
        using var listening = _table.Monitor.Listen();
        var source = _table.Monitor.Source;
        var seen = after?.Of(source);

        // The position belongs to an earlier process, so the number of missed events is unknown.
        var unknown = after is { Sources.Count: > 0 } && !after.Sources.ContainsKey(source) ? 1 : 0;
        for (var first = true; ; first = false)
        {
            var (events, last, missed) = _table.Monitor.Read(seen);
            seen = last;
            if (first || events.Count > 0 || missed > 0)
            {
                yield return new LockEventBatch(
                    events, LockEventPosition.Start.With(source, last), missed + (first ? unknown : 0), []);
            }

            if (events.Count < ProcessMonitor.MaxEventsAtOnce)
            {
                await Task.Delay(EventTick, _table.Time, cancellationToken).ConfigureAwait(false);
            }
        }
    }
}

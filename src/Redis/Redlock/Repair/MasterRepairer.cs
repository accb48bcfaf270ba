namespace LockActors.Redis.Redlock;

/// <summary>Remembers the locks whose changes one master has missed or refused, and repairs them in the background.
/// Otherwise a lease would stay on a bare majority, and be lost with the next restart of another master.</summary>
/// <param name="longestTtl">The time after which a missed change no longer matters.</param>
internal sealed class MasterRepairer(QuorumGuard target, LockRepair repair, TimeSpan longestTtl, TimeProvider time)
    : IDisposable
{
    /// <summary>Bounds the memory of a long outage. Further locks are left to their renewal or expiry.</summary>
    private const int MaxLocks = 100_000;

    /// <summary>After this many attempts, a lock is left to its next renewal.</summary>
    private const int MaxFailedRepairs = 8;

    /// <summary>Long enough for a rival to withdraw its vote, and for most short holds to end.</summary>
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(250);

    /// <summary>The pause after each batch, so that repairs do not slow down locks.</summary>
    private static readonly TimeSpan Rest = TimeSpan.FromMilliseconds(50);

    private readonly Lock _gate = new();
    private readonly Dictionary<LockKey, MissedChanges> _missed = [];
    private readonly CancellationTokenSource _stopping = new();
    private bool _isRunning;

    /// <summary>Notes a command that a majority has run without this master.</summary>
    public void Add(LeaseCommand command, bool wasSent, TimeSpan startedAt)
    {
        lock (_gate)
        {
            var changes = _missed.Remove(command.Key, out var earlier) ? earlier : new(command.Key);
            changes.Add(command, wasSent, startedAt);
            changes.Deadline = time.Monotonic() + longestTtl;
            if (changes.IsEmpty || _missed.Count >= MaxLocks)
            {
                return;
            }

            _missed.Add(command.Key, changes);
            if (!_isRunning)
            {
                _isRunning = true;
                BackgroundWork.Watch(BackgroundWork.Detach(() => Task.Run(RunAsync)), static _ => { });
            }
        }
    }

    public void Dispose() => _stopping.Cancel();

    private async Task RunAsync()
    {
        while (ListKeysOrStop() is { Length: > 0 } keys)
        {
            do
            {
                await Task.Delay(Interval, time, _stopping.Token).ConfigureAwait(false);
            }
            while (!target.Master.Link.IsConnected);

            foreach (var batch in keys.Chunk(LeaseBatch.MaxSize))
            {
                var outcomes = await Task.WhenAll(batch.Select(RepairAsync)).ConfigureAwait(false);
                var isUnreachable = outcomes.Contains(RepairOutcome.Unreachable);
                await Task.Delay(isUnreachable ? Interval : Rest, time, _stopping.Token).ConfigureAwait(false);
            }
        }
    }

    private LockKey[] ListKeysOrStop()
    {
        lock (_gate)
        {
            _isRunning = _missed.Count > 0;
            if (!_isRunning)
            {
                _missed.TrimExcess();
            }

            return [.. _missed.Keys];
        }
    }

    private async Task<RepairOutcome> RepairAsync(LockKey key)
    {
        MissedChanges? changes;
        lock (_gate)
        {
            _missed.Remove(key, out changes);
        }

        if (changes is null || changes.Deadline < time.Monotonic())
        {
            return RepairOutcome.Complete;
        }

        var outcome = await repair.RunAsync(changes).ConfigureAwait(false);
        changes.FailedRepairs += outcome == RepairOutcome.Incomplete ? 1 : 0;
        if (outcome != RepairOutcome.Complete && changes.FailedRepairs < MaxFailedRepairs)
        {
            Requeue(changes);
        }

        return outcome;
    }

    private void Requeue(MissedChanges changes)
    {
        lock (_gate)
        {
            if (_missed.TryGetValue(changes.Key, out var later))
            {
                changes.Add(later);
            }

            _missed[changes.Key] = changes;
        }
    }
}

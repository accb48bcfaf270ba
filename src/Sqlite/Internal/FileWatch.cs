using LockActors.Actors;
using LockActors.Engine;

namespace LockActors.Sqlite;

/// <summary>One lock that this process waits for.</summary>
/// <param name="polls">Throttles the polls of all locks that this process waits for.</param>
/// <param name="onFreed">Makes the actor poll the lock.</param>
/// <param name="onEnd">Ends the watch.</param>
internal sealed class FileWatch(PollThrottle polls, Action onFreed, Action<FileWatch> onEnd) : IDisposable
{
    /// <summary>The signature of a lock without a lease.</summary>
    public const int Free = 0;

    private static readonly TimeSpan RepeatAfter = TimeSpan.FromMilliseconds(2);

    private TimeSpan _due;

    public ThrottledStorePolls Polls { get; } = new(polls);

    /// <summary>The file's commit counter when the row was last read.</summary>
    public required long Commits { get; set; }

    /// <summary>Summarizes the leases of the row; null before it is read, and while another process is first in its
    /// wait queue.</summary>
    public int? Signature { get; private set; }

    /// <summary>Makes the actor poll if the signature changed, or its entry in the wait queue must be renewed. A change
    /// is reported twice, because the first report may cross the reply to an earlier poll.</summary>
    public void Update(int? signature, TimeSpan now)
    {
        var isChanged = signature is not null && signature != Signature;

        // The first read of a held lock reveals no release, and thousands of watches may begin together.
        if (isChanged && (Signature is not null || signature == Free))
        {
            Polls.Expedite();
        }

        Signature = signature;
        if (isChanged || _due <= now)
        {
            _due = now + (isChanged ? RepeatAfter : StoreWaitQueue.MaxPollInterval);
            ThreadPool.UnsafeQueueUserWorkItem(static notify => notify(), onFreed, preferLocal: false);
        }
    }

    public void Dispose() => onEnd(this);
}

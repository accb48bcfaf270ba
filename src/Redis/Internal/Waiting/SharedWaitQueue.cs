using System.Collections.Concurrent;
using System.Text;
using StackExchange.Redis;

namespace LockActors.Redis;

/// <summary>This process's entries in the wait queues that are stored in Redis (see <c>wait-queue.lua</c>),
/// one for each lock that it waits for. All notifications arrive on one channel, so none is missed between a poll and
/// the start of a watch.</summary>
internal sealed class SharedWaitQueue
{
    /// <summary>The size of the caches below, which makes collisions between active locks rare.</summary>
    private const int RecentLocks = 2048;

    /// <summary>How often a process that reacquires a lock in a loop checks for other waiters. A check adds a quarter
    /// to the cost of a write.</summary>
    private static readonly TimeSpan CheckInterval = TimeSpan.FromMilliseconds(10);

    private readonly ConcurrentDictionary<string, WaitQueueEntry> _entries = new(StringComparer.Ordinal);

    // Direct-mapped caches: each lock has one slot, and a later lock overwrites it.
    private readonly string?[] _passedOn = new string?[RecentLocks];
    private readonly string?[] _queued = new string?[RecentLocks];
    private readonly (string? Name, TimeSpan At)[] _checks = new (string?, TimeSpan)[RecentLocks];
    private readonly ChannelListener _listener;

    public SharedWaitQueue(string prefix, int database, TimeProvider time)
    {
        var ticket = $"{RandomBits.Next():N}"[..16];
        Ticket = Encoding.ASCII.GetBytes(ticket);
        Channel = ChannelListener.PrefixOfNames(prefix, database);
        _listener = new ChannelListener($"{prefix}~{ticket}", OnNotification, time);
    }

    /// <summary>The id of this process in wait queues.</summary>
    public RedisValue Ticket { get; }

    /// <summary>The prefix of every process's notification channel.</summary>
    public RedisValue Channel { get; }

    /// <summary>Gets this process's entry for a lock, or null if it does not wait for it.</summary>
    /// <param name="name">The name of the lock's key.</param>
    public WaitQueueEntry? Find(string name) => _entries.GetValueOrDefault(name);

    /// <summary>Records whether other processes were waiting when this one released a lock. If so, its next acquire
    /// goes through the queue, even if no reservation blocks it.</summary>
    public void NotePassedOn(string name, bool othersWait)
    {
        ref var recent = ref _passedOn[SlotOf(name)];
        if (othersWait)
        {
            recent = name;
        }
        else if (recent == name)
        {
            recent = null;
        }
    }

    /// <summary>Whether other processes were waiting when this one last released a lock.</summary>
    public bool HasPassedOn(string name) => _passedOn[SlotOf(name)] == name;

    /// <summary>Whether a reacquire should go through the queue now, so that other processes get the lock.</summary>
    public bool IsCheckDue(string name, TimeSpan now)
    {
        ref var last = ref _checks[SlotOf(name)];
        if (last.Name == name && now - last.At < CheckInterval)
        {
            return false;
        }

        last = (name, now);
        return true;
    }

    /// <summary>Records that a call is about to enter a lock's wait queue, before the lock has an entry here. That
    /// entry then needs no initial poll, unless a notification arrives first.</summary>
    public void NoteQueueing(string name, IConnectionMultiplexer? connection)
    {
        if (_listener.IsListeningOn(connection))
        {
            Volatile.Write(ref _queued[SlotOf(name)], name);
        }
    }

    /// <summary>Undoes <see cref="NoteQueueing"/>.</summary>
    /// <returns>False if there was nothing to undo.</returns>
    public bool ForgetQueueing(string name)
    {
        ref var queued = ref _queued[SlotOf(name)];
        var noted = Volatile.Read(ref queued);
        return noted == name && ReferenceEquals(Interlocked.CompareExchange(ref queued, null, noted), noted);
    }

    /// <summary>Starts waiting for a lock.</summary>
    public void Enter(WaitQueueEntry entry, IConnectionMultiplexer connection)
    {
        // In the opposite order to OnNotification, so a concurrent notification finds the entry or causes the initial
        // poll.
        _entries[entry.Name] = entry;
        Interlocked.MemoryBarrier();
        if (!ForgetQueueing(entry.Name))
        {
            entry.WatchKey();
            BackgroundWork.Run(() => InitialPollAsync(entry, connection), Ignore);
        }
    }

    public void Leave(WaitQueueEntry entry) => _entries.TryRemove(KeyValuePair.Create(entry.Name, entry));

    /// <summary>Ends the notifications for good.</summary>
    public void Close() => _listener.Close();

    private static int SlotOf(string name) => (int)((uint)name.GetHashCode(StringComparison.Ordinal) % RecentLocks);

    /// <summary>Requests the initial poll, which enters the wait queue, once notifications can be received.</summary>
    private async Task InitialPollAsync(WaitQueueEntry entry, IConnectionMultiplexer connection)
    {
        await Task.CompletedTask.ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
        if (_listener.Listen(connection) is { } subscription)
        {
            await subscription.Confirmation.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        entry.RequestPoll();
    }

    private void OnNotification(RedisChannel channel, RedisValue message)
    {
        var name = message.ToString();
        ForgetQueueing(name);
        Find(name)?.OnFreed();
    }

    /// <summary>Notifications are only hints, because the actor also polls.</summary>
    private static void Ignore(Exception error)
    {
    }
}

using System.Collections.Concurrent;
using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using StackExchange.Redis;

namespace LockActors.Redis;

/// <summary>The places of this process in the lines of locks (see <see cref="Scripts.LineScripts"/>): one for each lock
/// that it waits for. All are told of their turns on one channel, so none is missed between a look and the beginning of
/// its watch.</summary>
internal sealed class SharedWaitQueue
{
    /// <summary>So often a process that waits looks at least: its place is kept for three times as long.</summary>
    public static readonly TimeSpan LongestLook = TimeSpan.FromMilliseconds(500);

    /// <summary>So many that locks in use seldom share a place.</summary>
    private const int RecentLocks = 2048;

    /// <summary>A process that takes a lock again at once looks only so often whether others wait: a look costs as much
    /// as a fourth of a placing.</summary>
    private static readonly TimeSpan Unseen = TimeSpan.FromMilliseconds(10);

    private readonly ConcurrentDictionary<string, WaitQueueEntry> _places = new(StringComparer.Ordinal);

    // Each lock has its own place here, and one that comes later takes it over.
    private readonly string?[] _passedOn = new string?[RecentLocks];
    private readonly string?[] _queued = new string?[RecentLocks];
    private readonly (string? Name, TimeSpan At)[] _looks = new (string?, TimeSpan)[RecentLocks];
    private readonly Lock _gate = new();
    private readonly RedisChannel _channel;
    private volatile Task? _listening;
    private IConnectionMultiplexer? _connection;

    /// <param name="prefix">What the names of all locks begin with.</param>
    /// <param name="database">The database of the locks.</param>
    public SharedWaitQueue(string prefix, int database)
    {
        var ticket = Convert.ToHexStringLower(RandomNumberGenerator.GetBytes(8));
        Ticket = Encoding.ASCII.GetBytes(ticket);

        // Of this kind, because the application's connection may put a prefix before the names of other channels.
        Channel = Encoding.UTF8.GetBytes(
            string.Create(CultureInfo.InvariantCulture, $"__keyspace@{database}__:{prefix}~"));
        _channel = RedisChannel.KeySpaceSingleKey($"{prefix}~{ticket}", database);
    }

    /// <summary>The name of this process in lines, as it is sent.</summary>
    public RedisValue Ticket { get; }

    /// <summary>What the channels of all tickets begin with, as it is sent.</summary>
    public RedisValue Channel { get; }

    /// <summary>Whether this process waits for a lock.</summary>
    /// <param name="name">The name of the lock's key.</param>
    public WaitQueueEntry? Find(string name) => _places.GetValueOrDefault(name);

    /// <summary>Remembers whether others waited for a lock when this process released it: then it asks for its own
    /// place, also where no turn keeps it out.</summary>
    public void NotePassedOn(string name, bool othersWait)
    {
        ref var recent = ref _passedOn[PlaceOf(name)];
        if (othersWait)
        {
            recent = name;
        }
        else if (recent == name)
        {
            recent = null;
        }
    }

    /// <summary>Whether others waited for a lock when this process released it last.</summary>
    public bool HasPassedOn(string name) => _passedOn[PlaceOf(name)] == name;

    /// <summary>Whether a lock that this process takes again at once may go to others first.</summary>
    public bool IsToLook(string name, TimeSpan now)
    {
        ref var last = ref _looks[PlaceOf(name)];
        if (last.Name == name && now - last.At < Unseen)
        {
            return false;
        }

        last = (name, now);
        return true;
    }

    /// <summary>A call that enters the wait queue of a lock is about to be sent, before the lock has a place here.
    /// Unless a message for the lock arrives first, that place needs no poll to begin with.</summary>
    public void NoteQueueing(string name, IConnectionMultiplexer? connection)
    {
        if (_connection == connection && _listening is { IsCompletedSuccessfully: true })
        {
            Volatile.Write(ref _queued[PlaceOf(name)], name);
        }
    }

    /// <summary>Takes back <see cref="NoteQueueing"/>. False if it was taken back already, or never noted.</summary>
    public bool ForgetQueueing(string name)
    {
        ref var queued = ref _queued[PlaceOf(name)];
        var noted = Volatile.Read(ref queued);
        return noted == name && ReferenceEquals(Interlocked.CompareExchange(ref queued, null, noted), noted);
    }

    /// <summary>Begins to wait for a lock.</summary>
    public void Enter(WaitQueueEntry place, IConnectionMultiplexer connection)
    {
        // In the opposite order to OnTurn, so a concurrent message finds the place or causes the first poll.
        _places[place.Name] = place;
        Interlocked.MemoryBarrier();
        if (!ForgetQueueing(place.Name))
        {
            place.WatchKey();
            BackgroundWork.Run(() => LookAsync(place, connection), Ignore);
        }
    }

    public void Leave(WaitQueueEntry place) => _places.TryRemove(KeyValuePair.Create(place.Name, place));

    private static int PlaceOf(string name) => (int)((uint)name.GetHashCode(StringComparison.Ordinal) % RecentLocks);

    /// <summary>The first look enters the line, once a message can be heard.</summary>
    private async Task LookAsync(WaitQueueEntry place, IConnectionMultiplexer connection)
    {
        await Task.CompletedTask.ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
        await ListenAsync(connection).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        place.RequestPoll();
    }

    private Task ListenAsync(IConnectionMultiplexer connection)
    {
        lock (_gate)
        {
            if (_connection != connection || _listening is null or { IsFaulted: true })
            {
                _connection = connection;
                _listening = BackgroundWork.Detach(() => connection.GetSubscriber().SubscribeAsync(_channel, OnTurn));
            }

            return _listening;
        }
    }

    private void OnTurn(RedisChannel channel, RedisValue message)
    {
        var name = message.ToString();
        ForgetQueueing(name);
        Find(name)?.OnFreed();
    }

    /// <summary>A hint that cannot be had is done without: the actor looks now and then by itself.</summary>
    private static void Ignore(Exception error)
    {
    }
}

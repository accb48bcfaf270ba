using LockActors.Actors;

namespace LockActors.Sqlite;

/// <summary>Receives the recalls of the leases that this process lets its clients cache. It polls the file only while
/// there may be such a lease.</summary>
/// <remarks>Its methods run on the writer's thread.</remarks>
internal sealed class FileRecallChannel(Guid process) : ILeaseRecallChannel
{
    private TimeSpan _listensUntil = TimeSpan.MinValue;

    /// <summary>The file's commit counter when the recalls were last read.</summary>
    private long? _commits;

    public event Action<LockKey>? Wanted;

    public ushort Address { get; } = CacheTag.AddressOf(process);

    /// <summary>Listens for as long as a lease that is granted now may be cached.</summary>
    public void Listen(TimeSpan now) => _listensUntil = now + CachedLease.Longest;

    public bool IsListening(TimeSpan now) => now < _listensUntil;

    /// <summary>Raises <see cref="Wanted"/> for each new recall.</summary>
    /// <param name="commits">The current value of <see cref="LeaseFile.Commits"/>.</param>
    public void Poll(LeaseFile file, long commits, TimeSpan now)
    {
        if (commits == _commits || !IsListening(now))
        {
            return;
        }

        foreach (var name in file.Recalls.ReadNew(Address))
        {
            if (LockKey.TryParse(name, out var key, out _))
            {
                ThreadPool.UnsafeQueueUserWorkItem(wanted => Wanted?.Invoke(wanted), key, preferLocal: false);
            }
        }

        _commits = commits;
    }
}

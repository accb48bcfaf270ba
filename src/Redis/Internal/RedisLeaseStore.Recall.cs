using LockActors.Actors;

namespace LockActors.Redis;

internal sealed partial class RedisLeaseStore : IRecallingStore
{
    private readonly RecallChannel _recalls;

    public event Action<LockKey>? Wanted
    {
        add => _recalls.Wanted += value;
        remove => _recalls.Wanted -= value;
    }

    public ushort Address => _recalls.Address;

    public bool Listen() => _master.Link.Connection is { } connection && _recalls.Listen(connection);

    /// <summary>Asks the process that caches a lease to return it. A lost message is sent again at the next
    /// poll.</summary>
    private void Recall(LockKey key, CacheTag lease)
    {
        if (lease.MayBeIdle && WaitQueue is { } queue)
        {
            BackgroundWork.Watch(ChangeAsync(_commands.Recall(key, lease, queue)).AsTask(), static _ => { });
        }
    }
}

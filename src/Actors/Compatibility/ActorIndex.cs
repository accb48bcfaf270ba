namespace LockActors.Actors;

public sealed partial class ActorIndex
{
    /// <summary>Makes every actor rewrite its lease, because the lease store may have lost data. Runs in the
    /// background. It remains for programs of earlier releases; a lock service restores its leases by itself.</summary>
    public void Reclaim() => ThreadPool.UnsafeQueueUserWorkItem(
        static index =>
        {
            foreach (var actor in index.All())
            {
                actor.Reclaim();
            }
        },
        this,
        preferLocal: false);
}

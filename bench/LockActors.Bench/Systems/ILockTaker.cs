namespace LockActors.Bench.Systems;

/// <summary>A way to take a lock and release it again.</summary>
internal interface ILockTaker
{
    /// <summary>How long a lease lasts without a renewal. Every system starts with 30 s, its own default.</summary>
    TimeSpan Ttl
    {
        set { }
    }

    /// <summary>Sets the mode of later locks. By default a system has only exclusive ones.</summary>
    /// <param name="limit">The permits of a semaphore; 0 in the other modes.</param>
    void UseMode(LockMode mode, int limit) => ArgumentOutOfRangeException.ThrowIfNotEqual(mode, LockMode.Exclusive);

    /// <summary>Runs the loop of one worker.</summary>
    Task RunWorkerAsync(Func<Task> loop) => Task.Run(loop);

    /// <summary>Takes the lock, however long that takes. What it returns is needed to release it.</summary>
    ValueTask<object> TakeAsync(LockKey key);

    ValueTask ReleaseAsync(LockKey key, object taken);

    /// <summary>Whether a lock that was taken is still held, as far as the system says.</summary>
    bool IsHeld(object taken) => true;
}

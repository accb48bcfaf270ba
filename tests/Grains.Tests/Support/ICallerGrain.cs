namespace LockActors.Grains.Tests;

/// <summary>A grain of an application that uses locks.</summary>
public interface ICallerGrain : IGrainWithStringKey
{
    /// <summary>Counts in its state within <c>RunAsync</c>, and returns the count.</summary>
    Task<int> CountUnderLockAsync(string key);

    /// <summary>Counts in its state in each callback of an election that it wins and fails in.</summary>
    Task<int> CountInElectionAsync(string key);

    /// <summary>Takes a lock through its grain, and returns the fencing token.</summary>
    Task<FencingToken> AcquireAsync(LockKey key, TimeSpan wait);

    Task ThrowAsync(Exception exception);

    Task StoreAsync(LockKey key, FencingToken token);

    /// <summary>Reads what <see cref="StoreAsync"/> wrote from the storage.</summary>
    Task<(LockKey Key, FencingToken Token)> LoadAsync();
}

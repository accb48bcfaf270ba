namespace LockActors;

/// <summary>A lock service or silo that runs in the same process as its lease store.</summary>
internal interface IHasStoreReader
{
    /// <summary>The reader of the lease store. Null if no other process can hold locks in the store, as in memory or in
    /// grain storage.</summary>
    IStoreReader? StoreReader { get; }
}

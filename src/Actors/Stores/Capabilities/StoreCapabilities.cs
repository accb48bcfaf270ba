using LockActors.Monitoring;

namespace LockActors.Actors;

/// <summary>The one way to ask an <see cref="ILeaseStore"/> for a capability. A cast would stop at a decorator.
/// </summary>
internal static class StoreCapabilities
{
    public static T? Find<T>(this ILeaseStore store)
        where T : class => store as T ?? DefaultMember.Call(
            store, nameof(store.GetService), typeof(T), static (store, type) => store.GetService(type)) as T;

    /// <inheritdoc cref="ILeaseStore.RecordsHolders"/>
    public static bool CanRecordHolders(this ILeaseStore store) =>
        DefaultMember.Call(store, nameof(store.RecordsHolders), argument: 0, static (store, _) => store.RecordsHolders);

    /// <inheritdoc cref="IHasStoreFindings.ReadFindingsAsync"/>
    public static ValueTask<IReadOnlyList<StoreFinding>?> ReadStoreFindingsAsync(
        this ILeaseStore store, CancellationToken cancellationToken) =>
        store.Find<IHasStoreFindings>()?.ReadFindingsAsync(cancellationToken) ?? default;
}

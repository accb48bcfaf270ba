using LockActors.Engine;

namespace LockActors.Actors;

/// <summary>Calls the method of a lease store that a <see cref="StoreEffect"/> asks for.</summary>
internal static class LeaseStoreDispatcher
{
    /// <summary>Starts a change, and measures it if a listener records metrics or traces.</summary>
    public static ValueTask<StoreReply> ChangeAsync(ActorTable table, LockKey key, in StoreEffect effect) =>
        table.Monitor.Metrics.IsMeasured ? MeasureAsync(table, key, effect) : CallAsync(table.Store, key, effect);

    /// <summary>A separate method, so that only measured calls allocate the closure.</summary>
    private static ValueTask<StoreReply> MeasureAsync(ActorTable table, LockKey key, StoreEffect effect) =>
        table.Monitor.Metrics.MeasureAsync(
            key, effect.Verb, isTraced: !IsLatePoll(effect), table.Time, () => CallAsync(table.Store, key, effect));

    /// <summary>Whether a waiter asks again for a lock that another process has held for a while.</summary>
    private static bool IsLatePoll(in StoreEffect effect) =>
        effect.Verb != StoreVerb.Replace && effect.WaitedFor > Untraced.After;

    private static ValueTask<StoreReply> CallAsync(ILeaseStore store, LockKey key, in StoreEffect effect) =>
        effect.Verb switch
        {
            StoreVerb.Place => store.PlaceAsync(key, effect),
            StoreVerb.Replace => store.ReplaceAsync(key, effect),
            StoreVerb.Extend => store.ExtendAsync(key, effect),
            StoreVerb.Remove => store.RemoveAsync(key, effect),
            StoreVerb.RemoveOverlong => store.RemoveOverlongAsync(key, effect),
            _ => throw new InvariantViolationException($"the store can {effect.Verb}"),
        };
}

using LockActors.Deadlocks;

namespace LockActors.Engine;

/// <summary>One lock's part of deadlock detection: finds the holders that block a waiter and are themselves
/// waiting.</summary>
internal static class BlockerFinder
{
    public static List<Blocker> Of(Waiter waiter, string name, Holders holders, TimeSpan now)
    {
        var waiting = holders.Known.Select(holder => (Holder: holder, Awaits: holder.Awaits?.At(now) ?? []))
            .Where(static each => each.Awaits.Count > 0).ToList();

        // The permits that the waiter's own caller holds while it waits.
        var own = waiting.Where(each => each.Awaits.Exists(awaited => awaited.Request == name))
            .Sum(static each => each.Holder.Lease.Permits);
        return [.. waiting.Where(each => Blocks(each.Holder)).Select(static each => new Blocker(
            SnapshotFactory.NameOf(each.Holder.Name, each.Holder.Request), each.Holder.Token.Value, each.Awaits))];

        // A holder blocks the waiter if it conflicts with it, or with a request ahead of it in the queue.
        bool Blocks(Holder holder)
        {
            var one = waiter;
            while (one is not null
                && (one.IsDisconnected || holders.FitsBeside(holder, one.Request, one == waiter ? own : 0)))
            {
                one = one.Previous;
            }

            return one is not null;
        }
    }
}

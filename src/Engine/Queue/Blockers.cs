using LockActors.Deadlocks;

namespace LockActors.Engine;

/// <summary>What one lock knows of deadlocks: the holders that wait elsewhere, and keep a waiter from it.</summary>
internal static class Blockers
{
    public static List<Blocker> Of(Waiter waiter, string name, Holders holders, TimeSpan now)
    {
        var waiting = holders.Known.Select(holder => (Holder: holder, Awaits: holder.Awaits?.At(now) ?? []))
            .Where(static each => each.Awaits.Count > 0).ToList();

        // The permits that the waiter's own caller has and keeps.
        var own = waiting.Where(each => each.Awaits.Exists(awaited => awaited.Request == name))
            .Sum(static each => each.Holder.Lease.Permits);
        return [.. waiting.Where(each => Blocks(each.Holder)).Select(static each => new Blocker(
            Snapshots.NameOf(each.Holder.Name, each.Holder.Request), each.Holder.Token.Value, each.Awaits))];

        // The waiter does not fit beside the holder, or one that is before it in the queue does not.
        bool Blocks(Holder holder)
        {
            var one = waiter;
            while (one is not null && (one.IsGone || holders.FitsBeside(holder, one.Request, one == waiter ? own : 0)))
            {
                one = one.Before;
            }

            return one is not null;
        }
    }
}

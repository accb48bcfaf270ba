namespace LockActors.Actors.Monitoring;

/// <summary>The gauge values of this process. One pass over all actors serves all gauges of a collection.</summary>
/// <param name="At">The timestamp of the pass.</param>
/// <param name="Held">The number of held locks.</param>
/// <param name="Waiting">The number of waiting requests.</param>
/// <param name="LongestWait">The age of the oldest waiting request.</param>
/// <param name="LongestHoldTime">The age of the oldest hold among locks without waiters.</param>
/// <param name="LongestContendedHoldTime">The age of the oldest hold among locks with waiters.</param>
internal sealed record ActorGauges(
    long At,
    int Held = 0,
    int Waiting = 0,
    TimeSpan LongestWait = default,
    TimeSpan LongestHoldTime = default,
    TimeSpan LongestContendedHoldTime = default)
{
    private static readonly TimeSpan ServesFor = TimeSpan.FromMilliseconds(100);

    private static ActorGauges? _last;

    /// <summary>Returns the result of the last pass if it is recent, and otherwise makes a new one.</summary>
    public static ActorGauges Cached(IEnumerable<LockActor> actors) =>
        Volatile.Read(ref _last) is { } last && TimeProvider.System.GetElapsedTime(last.At) < ServesFor
            ? last
            : Now(actors);

    /// <summary>Makes a pass over all actors.</summary>
    public static ActorGauges Now(IEnumerable<LockActor> actors)
    {
        var held = 0;
        var waiting = 0;
        TimeSpan wait = default, hold = default, contendedHold = default;
        foreach (var actor in actors)
        {
            var (isHeld, waiters) = actor.Tally();
            held += isHeld ? 1 : 0;
            waiting += waiters;
            var (heldFor, waitedFor) = actor.Ages();
            wait = Longer(wait, waitedFor);
            if (waiters > 0)
            {
                contendedHold = Longer(contendedHold, heldFor);
            }
            else
            {
                hold = Longer(hold, heldFor);
            }
        }

        var now = new ActorGauges(TimeProvider.System.GetTimestamp(), held, waiting, wait, hold, contendedHold);
        Volatile.Write(ref _last, now);
        return now;
    }

    private static TimeSpan Longer(TimeSpan longest, TimeSpan next) => next > longest ? next : longest;
}

namespace LockActors.Actors.Monitoring;

/// <summary>The locks of this process in numbers. One look at all of them serves all gauges of a reading.</summary>
/// <param name="At">The timestamp of the look.</param>
/// <param name="Held">The locks that are held.</param>
/// <param name="Waiting">The requests that wait.</param>
/// <param name="LongestWait">How long the request that has waited longest waits already.</param>
/// <param name="LongestHold">How long the lock that has been held longest is held already, of those without
/// waiters.</param>
/// <param name="LongestContendedHold">The same, of those with waiters.</param>
internal sealed record ActorGauges(
    long At,
    int Held = 0,
    int Waiting = 0,
    TimeSpan LongestWait = default,
    TimeSpan LongestHold = default,
    TimeSpan LongestContendedHold = default)
{
    private static readonly TimeSpan ServesFor = TimeSpan.FromMilliseconds(100);

    private static ActorGauges? _last;

    /// <summary>What the last look found if that was a moment ago, otherwise what a new one finds.</summary>
    public static ActorGauges Lately(IEnumerable<LockActor> actors) =>
        Volatile.Read(ref _last) is { } last && TimeProvider.System.GetElapsedTime(last.At) < ServesFor
            ? last
            : Now(actors);

    /// <summary>Looks at all locks.</summary>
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

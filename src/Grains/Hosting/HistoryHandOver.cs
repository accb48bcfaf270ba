using LockActors.Contracts;
using Microsoft.Extensions.Logging;
using Orleans.Runtime.Placement;

namespace LockActors.Grains;

/// <summary>Gives the contention history of a silo that is shutting down to another one, because operators restart
/// first and ask why afterwards. It runs beside the shutdown, which does not wait for it.</summary>
internal static class HistoryHandOver
{
    /// <summary>Keeps a message below about a megabyte.</summary>
    private const int IntervalsAtOnce = 4;

    private static readonly TimeSpan CallTimeout = TimeSpan.FromSeconds(2);

    public static void Begin(LockGrainServices silo) => BackgroundWork.Watch(
        BackgroundWork.Detach(() => Task.Run(() => RunAsync(silo))), silo.Log.HistoryNotHandedOver);

    /// <summary>The newest intervals go first, in case the process ends before the rest.</summary>
    private static async Task RunAsync(LockGrainServices silo)
    {
        // The newest silo is the last to stop in a rolling deployment, and has the newest release.
        var others = new Queue<SiloAddress>(silo.OtherSilos().OrderByDescending(static other => other.Generation));
        if (others.Count == 0)
        {
            return;
        }

        foreach (var intervals in silo.Table.Monitor.Contention.TakeAll().Chunk(IntervalsAtOnce))
        {
            while (others.TryPeek(out var other))
            {
                RequestContext.Set(IPlacementDirector.PlacementHintKey, other);
                var grain = silo.Runtime.GrainFactory.GetGrain<ILockMonitorGrain>(other.ToParsableString());
                if (await HistoryHandOverEncoding.SendAsync(grain, intervals).Observed()
                    .WaitAsync(CallTimeout, silo.Time).ConfigureAwait(false))
                {
                    break;
                }

                others.Dequeue();
            }
        }
    }
}

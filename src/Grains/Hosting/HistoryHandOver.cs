using System.Text.Json;
using LockActors.Contracts;
using LockActors.Monitoring;
using Orleans.Runtime.Placement;

namespace LockActors.Grains;

/// <summary>Gives the contention history of a silo that is shutting down to another one, because operators restart
/// first and ask why afterwards. It runs while the silo's grains migrate.</summary>
internal static class HistoryHandOver
{
    /// <summary>The families, holders and incidents in one message, which then has about a megabyte.</summary>
    private const int RowsAtOnce = 2000;

    private static readonly TimeSpan CallTimeout = TimeSpan.FromSeconds(10);

    /// <summary>Starts the hand-over, and logs its failure.</summary>
    public static Task BeginAsync(LockGrainServices silo, IGrainFactory grains)
    {
        // A stuck holder is the usual reason for a restart. Its incident would leave with its grain.
        foreach (var actor in silo.Table.Index.All())
        {
            if (actor.ChargeWaits() is { } incident)
            {
                silo.Table.Monitor.Contention.Add(actor.Key, incident, silo.Table.Now());
            }
        }

        return StartAsync(silo, grains);
    }

    /// <summary>Hands over what the silo has counted while its grains were migrating.</summary>
    /// <param name="begun">The result of <see cref="BeginAsync"/>. If that fails, no further call is made.</param>
    public static async Task FinishAsync(Task begun, LockGrainServices silo, IGrainFactory grains)
    {
        await begun.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (begun.IsCompletedSuccessfully)
        {
            await StartAsync(silo, grains).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    /// <summary>Adds another silo's history to this one's.</summary>
    /// <returns>False if this silo is leaving too, and has handed over its own history already.</returns>
    public static bool TryTake(LockGrainServices silo, HistoryInterval[] intervals)
    {
        var stays = !silo.Table.IsLeaving;
        if (stays)
        {
            silo.Table.Monitor.Contention.Add(intervals);
        }

        return stays;
    }

    private static Task<bool> SendAsync(
        LockGrainServices silo, IGrainFactory grains, SiloAddress other, HistoryInterval[] intervals)
    {
        var key = other.ToParsableString();
        return silo.Features?.HasRouter(other) == true
            ? grains.GetGrain<ISiloStandbyGrain>(GrainId.Create(LockGrainTypes.SiloStandbyType, key)).TakeHistoryAsync(
                JsonSerializer.SerializeToUtf8Bytes(intervals, MonitorJson.Default.HistoryIntervalArray))
            : HistoryHandOverEncoding.SendAsync(grains.GetGrain<ILockMonitorGrain>(key), intervals);
    }

    private static Task StartAsync(LockGrainServices silo, IGrainFactory grains)
    {
        var running = BackgroundWork.Detach(() => Task.Run(() => RunAsync(silo, grains)));
        BackgroundWork.Watch(running, silo.Log.HistoryNotHandedOver);
        return running;
    }

    /// <summary>Fills each message, because a busy silo has time for few round trips.</summary>
    private static IEnumerable<HistoryInterval[]> InMessages(IEnumerable<HistoryInterval> intervals)
    {
        List<HistoryInterval> message = [];
        var rows = 0;
        foreach (var interval in intervals)
        {
            message.Add(interval);
            rows += interval.Families.Concat(interval.Tenants.Values.SelectMany(static families => families))
                .Sum(static family => 1 + family.Holders.Count + family.Incidents.Count);
            if (rows >= RowsAtOnce)
            {
                yield return [.. message];
                message.Clear();
                rows = 0;
            }
        }

        if (message.Count > 0)
        {
            yield return [.. message];
        }
    }

    /// <summary>Sends the history to another silo, newest first, in case the process ends before the rest.</summary>
    private static async Task RunAsync(LockGrainServices silo, IGrainFactory grains)
    {
        // The newest silo is the last to stop in a rolling deployment, and has the newest release.
        var others = new Queue<SiloAddress>(silo.OtherSilos().OrderByDescending(static other => other.Generation));
        foreach (var intervals in InMessages(silo.Table.Monitor.Contention.TakeAll()))
        {
            while (others.TryPeek(out var other))
            {
                RequestContext.Set(IPlacementDirector.PlacementHintKey, other);
                if (await SendAsync(silo, grains, other, intervals).Observed()
                    .WaitAsync(CallTimeout, silo.Time).ConfigureAwait(false))
                {
                    break;
                }

                others.Dequeue();
            }
        }
    }
}

using System.Collections.Concurrent;
using LockActors.Contracts;

namespace LockActors.Grains;

/// <summary>The members of the cluster that run a release before 0.10, beside which no standby may serve a key. Their
/// lock grains count the holds of a scope in memory, and so free a lock that has been re-entered at a standby.
/// </summary>
internal sealed class OutdatedSilos(IClusterMembershipService membership, IClusterManifestProvider manifests)
{
    /// <summary>Orleans drops the manifest of a silo that begins to shut down, although its grains still serve calls.
    /// </summary>
    private readonly ConcurrentDictionary<SiloAddress, bool> _seen = new();

    /// <summary>Completes the sentence "There are no standbys, because"; null if there is no such silo.</summary>
    public string? WhyNoStandbys => Find() is [var first, ..] ? ReasonOf(first) : null;

    /// <summary>Reports the reason when the first such silo appears, and again only after all of them have left.
    /// </summary>
    /// <param name="cancellationToken">Signals that this silo has stopped.</param>
    public async Task WatchAsync(Action<string> report, CancellationToken cancellationToken)
    {
        SiloAddress[] before = [];
        await foreach (var _ in manifests.Updates.WithCancellation(cancellationToken).ConfigureAwait(false))
        {
            var now = Find();
            if (now is [var first, ..] && !now.Intersect(before).Any())
            {
                report(ReasonOf(first));
            }

            before = now;
        }
    }

    private static string ReasonOf(SiloAddress silo) => $"silo {silo.Endpoint} runs a release before 0.10";

    private SiloAddress[] Find()
    {
        foreach (var silo in ClusterFeatures.Of(manifests.Current).WithoutRouter)
        {
            _seen[silo] = true;
        }

        return _seen.IsEmpty ? [] : RemoveDead(membership.CurrentSnapshot);
    }

    /// <returns>The silos that remain.</returns>
    private SiloAddress[] RemoveDead(ClusterMembershipSnapshot members)
    {
        var isDead = _seen.Keys.ToLookup(silo => members.GetSiloStatus(silo) is SiloStatus.Dead or SiloStatus.None);
        isDead[true].ToList().ForEach(dead => _seen.TryRemove(dead, out _));
        return [.. isDead[false].Order()];
    }
}

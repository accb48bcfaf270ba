using LockActors.Contracts;

namespace LockActors.Client.Orleans;

/// <summary>Measures how long each silo has been silent, across consecutive surveys.</summary>
internal sealed class SilenceDurations(TimeProvider time)
{
    private volatile Dictionary<SiloAddress, (TimeSpan First, TimeSpan Last)> _silences = [];

    /// <returns>Null if the last survey has not found the silo silent.</returns>
    public TimeSpan? Of(SiloAddress silo) =>
        _silences.TryGetValue(silo, out var silence) ? silence.Last - silence.First : null;

    /// <param name="survey">Null if calls go straight to their grains.</param>
    public void Update(ClusterSurvey? survey)
    {
        var now = time.Monotonic();
        _silences = (survey?.Silent ?? []).Distinct().ToDictionary(
            static silo => silo, silo => (_silences.TryGetValue(silo, out var known) ? known.First : now, now));
    }
}

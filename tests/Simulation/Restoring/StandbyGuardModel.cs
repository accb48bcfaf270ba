namespace LockActors.Simulation.Restoring;

/// <summary>A model of a silo's <see cref="Grains.DataLossGuard"/>.</summary>
internal sealed class StandbyGuardModel(RestoreSimulation run, Node silo)
{
    private static readonly TimeSpan RestoreTime = TimeSpan.FromSeconds(3);

    private TimeSpan _responsiveSince;

    /// <summary>True from a data loss until no silo has failed for 3 s.</summary>
    public bool MayLackLeases { get; private set; }

    public void OnDataLoss()
    {
        _responsiveSince = run.Simulator.Now;
        Check();
    }

    private void Check()
    {
        _responsiveSince = run.Silos.Exists(static other => other.IsFailing) ? run.Simulator.Now : _responsiveSince;
        MayLackLeases = run.Simulator.Now - _responsiveSince < RestoreTime;
        if (MayLackLeases)
        {
            silo.After(RestoreTime / 10, Check);
        }
    }
}

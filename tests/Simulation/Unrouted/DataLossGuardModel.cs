namespace LockActors.Simulation.Unrouted;

/// <summary>A model of the <see cref="Grains.DataLossGuard"/> of the standby's silo.</summary>
internal sealed class DataLossGuardModel(Simulator simulator, Node standby, Node grain)
{
    private static readonly TimeSpan RestoreTime = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan PingInterval = TimeSpan.FromMilliseconds(100);

    private TimeSpan _responsiveSince;

    /// <summary>True from when the standby's silo notices a data loss until the grain's silo has been responsive for
    /// 3 s.</summary>
    public bool MayLackLeases { get; private set; }

    public void OnDataLoss()
    {
        _responsiveSince = simulator.Now;
        MayLackLeases = true;
        Ping();
    }

    private void Ping()
    {
        _responsiveSince = grain.IsFrozen ? simulator.Now : _responsiveSince;
        MayLackLeases = simulator.Now - _responsiveSince < RestoreTime;
        if (MayLackLeases)
        {
            standby.After(PingInterval, Ping);
        }
    }
}

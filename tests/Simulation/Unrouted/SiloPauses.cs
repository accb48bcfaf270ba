namespace LockActors.Simulation.Unrouted;

/// <summary>Pauses silos, at once or in the middle of a store write.</summary>
internal sealed class SiloPauses(UnroutedSimulation run)
{
    /// <summary>A pause that outlasts the timeout of a store call.</summary>
    public static readonly TimeSpan LongPause = TimeSpan.FromSeconds(7);

    private (Node Silo, TimeSpan Duration)? _atNextWrite;

    /// <summary>When the last pause ends.</summary>
    public TimeSpan EndsAt { get; private set; }

    /// <summary>When the last <see cref="LongPause"/> ends.</summary>
    public TimeSpan LongPauseEndsAt { get; private set; }

    public void Pause(Node silo, TimeSpan duration)
    {
        run.Trail?.Add($"{silo} PAUSES for {duration.TotalSeconds:0.000} s");
        EndsAt = run.Simulator.Now + duration;
        LongPauseEndsAt = duration >= LongPause ? EndsAt : LongPauseEndsAt;
        silo.Freeze(duration);
        silo.Run(() => run.Trail?.Add($"{silo} RESUMES"));
    }

    public void PauseAtNextWrite(Node silo, TimeSpan duration) => _atNextWrite = (silo, duration);

    public void CancelPauseAtWrite() => _atNextWrite = null;

    /// <summary>Reports that a silo begins a store write.</summary>
    /// <returns>Whether it is paused now.</returns>
    public bool OnWrite(Node silo)
    {
        if (_atNextWrite is not { } pause || pause.Silo != silo)
        {
            return false;
        }

        _atNextWrite = null;
        Pause(silo, pause.Duration);
        return true;
    }
}

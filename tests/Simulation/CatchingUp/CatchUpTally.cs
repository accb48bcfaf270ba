namespace LockActors.Simulation.CatchingUp;

/// <summary>Counts what has happened in a range of runs, which shows that they have tested something.</summary>
internal sealed class CatchUpTally
{
    public int Grants { get; set; }

    public int Admissions { get; set; }

    public int Copied { get; set; }

    public int Blocked { get; set; }

    public int Repairs { get; set; }

    /// <summary>The locks that were lost in a rolling restart, after they had won a split vote.</summary>
    public int ExcusedLosses { get; set; }

    public override string ToString() => $"{Grants:N0} grants, {Admissions:N0} admissions, {Copied:N0} leases copied, "
        + $"{Blocked:N0} placeholders, {Repairs:N0} repairs, {ExcusedLosses:N0} losses after a split vote";
}

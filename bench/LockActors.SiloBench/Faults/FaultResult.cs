namespace LockActors.SiloBench.Faults;

/// <summary>The result of one run, or the total of several.</summary>
/// <param name="LongestMs">The longest uncontended acquire or release.</param>
internal sealed record FaultResult(int Acquires, int Failed, int Lost, int SecondHolders, int LongestMs)
{
    public int Switches { get; init; }

    /// <summary>How many of the switches to standbys came before the fault, while the processes were cold.</summary>
    public int SwitchesInSetUp { get; init; }

    public int RenewalWarnings { get; init; }

    public FaultResult Add(FaultResult other) => new(
        Acquires + other.Acquires,
        Failed + other.Failed,
        Lost + other.Lost,
        SecondHolders + other.SecondHolders,
        Math.Max(LongestMs, other.LongestMs))
    {
        Switches = Switches + other.Switches,
        SwitchesInSetUp = SwitchesInSetUp + other.SwitchesInSetUp,
        RenewalWarnings = RenewalWarnings + other.RenewalWarnings,
    };

    /// <param name="hasEvents">Whether the system is LockActors, whose log events are counted.</param>
    public string ToCells(bool hasEvents)
    {
        var early = SwitchesInSetUp > 0 ? $" ({SwitchesInSetUp} in set-up)" : "";
        var events = hasEvents ? $"{Switches}{early} | {RenewalWarnings:N0}" : "n/a | n/a";
        return $"{Failed:N0} of {Acquires:N0} | {Lost:N0} | {SecondHolders} | {LongestMs / 1000.0:0.00} s | {events}";
    }
}

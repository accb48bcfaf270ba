namespace LockActors.Upgrade.Faults;

/// <summary>The values of <c>LOCKACTORS_FAULTS</c>.</summary>
internal static class FaultNames
{
    public const string None = "none";
    public const string Stop = "stop";
    public const string Pause = "pause";
    public const string Hang = "hang";
    public const string HangBesideCallers = "hang-beside-callers";
    public const string Drop = "drop";
    public const string Kill = "kill";
    public const string KillTwo = "kill-two";

    public static string[] All => [None, Stop, Pause, Hang, HangBesideCallers, Drop, Kill, KillTwo];
}

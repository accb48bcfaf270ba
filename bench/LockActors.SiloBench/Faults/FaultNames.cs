namespace LockActors.SiloBench.Faults;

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
    public const string WebHangs = "web-hangs";
    public const string HangBesideWeb = "hang-beside-web";
    public const string HangBesideWebCallers = "hang-beside-web-callers";
    public const string HangWithTenants = "hang-with-tenants";
    public const string HangAfterPauses = "hang-after-pauses";
    public const string ResumeDead = "resume-dead";
    public const string CutClient = "cut-client";
    public const string CutStore = "cut-store";
    public const string BusyBurst = "busy-burst";
    public const string BusyDeployment = "busy-deployment";

    /// <summary>The faults that etcd can have too.</summary>
    public static string[] OfAnySystem => [None, Stop, Pause, Hang, Drop, Kill, KillTwo];

    public static string[] WithPacketFilter => [Drop, CutClient, CutStore];

    public static string[] All =>
    [
        .. OfAnySystem, HangBesideCallers, WebHangs, HangBesideWeb, HangBesideWebCallers, HangWithTenants,
        HangAfterPauses, ResumeDead, CutClient, CutStore, BusyBurst, BusyDeployment,
    ];
}

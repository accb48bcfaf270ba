namespace LockActors.Contracts;

/// <summary>The grain types of LockActors. They are part of every grain id, so they never change. Only a silo that
/// calls <c>AddLockGrains</c> has them in its manifest.</summary>
internal static class LockGrainTypes
{
    public const string Lock = "lock";
    public const string Index = "lockindex";
    public const string Monitor = "lockmonitor";
    public const string Renewal = "lockrenewal";
    public const string Settings = "silosettings";
    public const string Standby = "lockactors.standby";
    public const string SiloStandby = "lockactors.silo-standby";

    private static readonly GrainType[] All =
        Array.ConvertAll([Lock, Index, Monitor, Renewal, Settings, Standby, SiloStandby], GrainType.Create);

    public static GrainType LockType { get; } = GrainType.Create(Lock);

    public static GrainType StandbyType { get; } = GrainType.Create(Standby);

    public static GrainType SiloStandbyType { get; } = GrainType.Create(SiloStandby);

    public static bool Contains(GrainType type) => All.Contains(type);
}

namespace LockActors.Sqlite;

/// <summary>Identifies the current boot of the machine, because the monotonic clock restarts with each boot.</summary>
internal static class BootIdentity
{
    /// <summary>The seconds and nanoseconds by which a time namespace shifts the clock.</summary>
    public static string ClockOffset { get; } =
        Read("self/timens_offsets").FirstOrDefault(static line => line is ["monotonic", _, _]) is { } offset
            ? $"{offset[1]} {offset[2]}"
            : "0 0";

    /// <summary>Empty where the system does not identify its boots.</summary>
    public static string Id { get; } = Read("sys/kernel/random/boot_id") is [[var id]] ? $"{id} {ClockOffset}" : "";

    private static string[][] Read(string name) => OperatingSystem.IsLinux() ? Linux.ReadProc(name) : [];
}

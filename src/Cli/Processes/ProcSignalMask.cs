using System.Globalization;

namespace LockActors.Cli.Processes;

/// <summary>Signal sets, as the bit masks in Linux's /proc.</summary>
internal static class ProcSignalMask
{
    public const int Last = 64;

    public static bool Has(ulong set, int signal) => (set & Bit(signal)) != 0;

    /// <summary>Reads the signals that this process ignores; none on systems other than Linux.</summary>
    public static ulong ReadIgnored()
    {
        const string Name = "SigIgn:";
        var line = OperatingSystem.IsLinux()
            ? File.ReadLines("/proc/self/status").FirstOrDefault(
                static line => line.StartsWith(Name, StringComparison.Ordinal))
            : null;
        return line is null
            ? 0
            : ulong.Parse(line.AsSpan(Name.Length).Trim(), NumberStyles.HexNumber, CultureInfo.InvariantCulture);
    }

    /// <summary>Returns the ignored signals that this process inherited, as from nohup. SIGPIPE is excluded, because
    /// .NET ignores it itself.</summary>
    public static ulong ReadInherited() => ReadIgnored() & ~Bit(Libc.SigPipe);

    private static ulong Bit(int signal) => 1UL << (signal - 1);
}

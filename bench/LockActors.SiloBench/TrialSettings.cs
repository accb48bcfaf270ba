using System.Globalization;
using LockActors.SiloBench.Faults;

namespace LockActors.SiloBench;

/// <summary>The environment variables of the measurements, which bench/README.md lists. A wrong value causes a
/// <see cref="FormatException"/>.</summary>
internal sealed class TrialSettings
{
    public string[] Faults { get; } = ReadFaults();

    public int Masters { get; } = Number("LOCKACTORS_MASTERS", least: 1) ?? 1;

    /// <summary>The runs of today's build.</summary>
    public int Runs { get; } = Number("LOCKACTORS_RUNS", least: 0) ?? 1;

    /// <summary>The runs of the earlier release, and of etcd.</summary>
    public int PeerRuns { get; } = Number("LOCKACTORS_PEER_RUNS", least: 0) ?? 1;

    /// <summary>Overrides <see cref="PeerRuns"/> for etcd.</summary>
    public int? EtcdRuns { get; } = Number("LOCKACTORS_ETCD_RUNS", least: 0);

    public int HeldLocks { get; } = Number("LOCKACTORS_HELD_LOCKS", least: 1) ?? 20_000;

    private static string[] ReadFaults()
    {
        var faults = Environment.GetEnvironmentVariable("LOCKACTORS_FAULTS")?.Split(',') ?? FaultNames.All;
        return faults.Except(FaultNames.All).FirstOrDefault() is { } unknown
            ? throw new FormatException(
                $"LOCKACTORS_FAULTS has '{unknown}'; it takes any of {string.Join(',', FaultNames.All)}.")
            : faults;
    }

    private static int? Number(string name, int least) => Environment.GetEnvironmentVariable(name) switch
    {
        null => null,
        var text when int.TryParse(text, CultureInfo.InvariantCulture, out var number) && number >= least => number,
        var text => throw new FormatException($"{name} is '{text}'; it must be a whole number of at least {least}."),
    };
}

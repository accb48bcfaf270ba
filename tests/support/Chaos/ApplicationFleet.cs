using LockActors.Chaos.Stores;
using LockActors.TestKit;

namespace LockActors.Chaos;

/// <summary>An application's three silos and two Orleans clients, all with Orleans' default settings. Orleans then
/// takes long to declare a silo dead, so standbys serve its locks during most faults.</summary>
internal sealed class ApplicationFleet : Fleet
{
    private readonly List<ApplicationSiloProcess> _silos = [];

    public ApplicationFleet(Store store, RedisServer membership, Random random)
    {
        string[] cluster = [membership.EndPoint, ClusterId];
        var role = store is GrainStorage ? "storage-silo" : "silo";
        foreach (var ports in FreePorts.Find(3 * 2).Select(static port => $"{port}").Chunk(2))
        {
            _silos.Add(new([role, .. cluster, .. ports, string.Join(',', store.Open()), "Exclude", $"{Load.Ttl}"]));
        }

        Clients.Add(new("plain", random.Next(), ["plain", .. cluster]));
        Clients.Add(new("registered", random.Next(), ["registered", .. cluster]));
    }

    public override Uri[] Servers => [];

    public override string[][] SiloLogs => [.. _silos.Select(static silo => silo.Lines)];

    public override Harm[] Harms =>
    [
        HarmOf("hang a silo", FreezeAsync, 6..12, ThawAsync),
        HarmOf("hang and kill a silo", FreezeAsync, 2..6, static silo => silo.KillAsync()),
        HarmOf("kill a silo", static silo => silo.KillAsync(), 0..3),
        HarmOf(Drain, static silo => silo.DrainAsync(), 0..1),
        .. ClientHarms,
    ];

    /// <summary>A silo that wakes up runs the calls that were meanwhile repeated on a standby.</summary>
    public override Harm[] FrequentHarms => [HarmOf("pause a silo", FreezeAsync, 1..4, ThawAsync)];

    protected override Task StartSilosAsync() => Task.WhenAll(_silos.Select(static silo => silo.EnsureRunningAsync()));

    protected override void EndSilos() => _silos.ForEach(static silo => silo.Dispose());

    private static Task FreezeAsync(ApplicationSiloProcess silo) => silo.Process.FreezeAsync();

    private static Task ThawAsync(ApplicationSiloProcess silo) => silo.Process.ThawAsync();

    /// <summary>A fault of a silo that has no other. The silo is restarted afterwards if it has ended, and also before,
    /// because a silo ends by itself when it learns that it was declared dead.</summary>
    private Harm HarmOf(
        string name,
        Func<ApplicationSiloProcess, Task> begin,
        Range seconds,
        Func<ApplicationSiloProcess, Task>? end = null) => new(name, async random =>
        {
            var victim = _silos.OrderBy(_ => random.Next()).ToList().First(static silo => silo.FaultGate.Wait(0));
            await victim.EnsureRunningAsync();
            await SignalAsync(() => begin(victim));
            await RealTime.PassAsync(random.Next(seconds.Start.Value * 1000, seconds.End.Value * 1000));
            await SignalAsync(() => end?.Invoke(victim) ?? Task.CompletedTask);
            await victim.EnsureRunningAsync();
            victim.FaultGate.Release();
        });
}

using System.Globalization;
using System.Runtime.InteropServices;
using LockActors.SiloBench;
using LockActors.SiloBench.Etcd;
using LockActors.SiloBench.Faults;
using LockActors.SiloBench.HeldCost;

// Measures silos that have Orleans' defaults; see bench/README.md. eng/upgrade.sh builds the release and starts it:
// held-cost|faults SECONDS DELAY-MS FROM FROM-SILO FROM-CLIENT FROM-SAVES-LOCKS TO-SILO TO-CLIENT
// It also starts itself as the client of another system: etcd ADDRESS... | distributed-lock REDIS LOCKS
switch (args)
{
    case [EtcdLocks.Role, .. var addresses]:
        await EtcdLocks.RunSteadyLoadAsync(addresses);
        return 0;
    case [DistributedLockClient.Role, var redis, var locks]:
        await DistributedLockClient.RunAsync(redis, int.Parse(locks, CultureInfo.InvariantCulture));
        return 0;
}

TrialSettings settings;
try
{
    settings = new();
}
catch (FormatException problem)
{
    Console.Error.WriteLine(problem.Message);
    return 64;
}

// An orderly exit ends the processes that were started, also paused ones.
using var interrupted = PosixSignalRegistration.Create(PosixSignal.SIGINT, static _ => Environment.Exit(130));
using var terminated = PosixSignalRegistration.Create(PosixSignal.SIGTERM, static _ => Environment.Exit(143));
CultureInfo.DefaultThreadCurrentCulture = CultureInfo.InvariantCulture;
var length = TimeSpan.FromSeconds(int.Parse(args[1], CultureInfo.InvariantCulture));
var latency = TimeSpan.FromMilliseconds(int.Parse(args[2], CultureInfo.InvariantCulture));
var from = new Build(args[3], args[4], args[5]) { SavesLocks = bool.Parse(args[6]) };
var today = new Build("today", args[7], args[8]);
Build[] compared = from.Name == today.Name ? [today] : [from, today];
var isKept = await (args[0] == "held-cost"
    ? new HeldCostTrial(settings, length, latency).RunAsync(compared)
    : new SiloFaultTrial(settings, length, latency).RunAsync(compared));
return isKept ? 0 : 1;

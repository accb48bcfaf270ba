using System.Globalization;
using System.Runtime.InteropServices;
using LockActors.Upgrade;
using LockActors.Upgrade.Etcd;
using LockActors.Upgrade.Faults;
using LockActors.Upgrade.HeldCost;

// Replaces the silos of a cluster, one by one; see eng/upgrade.sh. Ends with 0 when every promise was kept.
// load|held|held-cost|faults|patch|patch-kill COUNT DELAY-MS FROM FROM-SILO FROM-CLIENT FROM-SAVES-LOCKS
//   TO-SILO TO-CLIENT LOCKCTL
// COUNT is the number of rounds under load, of held locks, of seconds to measure, or of the masters to restart.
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
var count = int.Parse(args[1], CultureInfo.InvariantCulture);
var latency = TimeSpan.FromMilliseconds(int.Parse(args[2], CultureInfo.InvariantCulture));
var from = new Build(args[3], args[4], args[5]) { SavesLocks = bool.Parse(args[6]) };
var today = new Build("today", args[7], args[8]);
Build[] compared = from.Name == today.Name ? [today] : [from, today];
var isKept = await (args[0] switch
{
    "held" => HeldLocksUpgrade.RunAsync(count, [from, today], latency),
    "held-cost" => new HeldCostTrial(settings, TimeSpan.FromSeconds(count), latency).RunAsync(compared),
    "faults" => new SiloFaultTrial(settings, TimeSpan.FromSeconds(count), latency).RunAsync(compared),
    "patch" or "patch-kill" => MasterPatching.RunAsync(count, today, from, args[9], latency, args[0] == "patch-kill"),
    _ => RollingUpgrade.RunAsync(from, today, count, latency),
});
return isKept ? 0 : 1;

using System.Globalization;
using System.Runtime.InteropServices;
using LockActors.Upgrade;

// Replaces the silos of a cluster, one by one; see eng/upgrade.sh. Ends with 0 when every promise was kept.
// load|held|patch|patch-kill COUNT DELAY-MS FROM FROM-SILO FROM-CLIENT FROM-SAVES-LOCKS TO-SILO TO-CLIENT LOCKCTL
// COUNT is the number of rounds under load, of held locks, or of the masters to restart.

// An orderly exit ends the processes that were started, also paused ones.
using var interrupted = PosixSignalRegistration.Create(PosixSignal.SIGINT, static _ => Environment.Exit(130));
using var terminated = PosixSignalRegistration.Create(PosixSignal.SIGTERM, static _ => Environment.Exit(143));
CultureInfo.DefaultThreadCurrentCulture = CultureInfo.InvariantCulture;
var count = int.Parse(args[1], CultureInfo.InvariantCulture);
var latency = TimeSpan.FromMilliseconds(int.Parse(args[2], CultureInfo.InvariantCulture));
var from = new Build(args[3], args[4], args[5]) { SavesLocks = bool.Parse(args[6]) };
var today = new Build("today", args[7], args[8]);
var isKept = await (args[0] switch
{
    "held" => HeldLocksUpgrade.RunAsync(count, [from, today], latency),
    "patch" or "patch-kill" => MasterPatching.RunAsync(count, today, from, args[9], latency, args[0] == "patch-kill"),
    _ => RollingUpgrade.RunAsync(from, today, count, latency),
});
return isKept ? 0 : 1;

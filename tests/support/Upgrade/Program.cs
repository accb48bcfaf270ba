using System.Globalization;
using LockActors.Upgrade;

// Replaces the silos of a cluster, one by one; see eng/upgrade.sh. Ends with 0 when every promise was kept.
// load|held COUNT DELAY-MS FROM FROM-SILO FROM-CLIENT FROM-SAVES-LOCKS TO-SILO TO-CLIENT
// COUNT is the number of rounds under load, or the number of held locks.
var count = int.Parse(args[1], CultureInfo.InvariantCulture);
var latency = TimeSpan.FromMilliseconds(int.Parse(args[2], CultureInfo.InvariantCulture));
var from = new Build(args[3], args[4], args[5]) { SavesLocks = bool.Parse(args[6]) };
var today = new Build("today", args[7], args[8]);
var isKept = args[0] == "held"
    ? await HeldLocksUpgrade.RunAsync(count, [from, today], latency)
    : await RollingUpgrade.RunAsync(from, today, count, latency);
return isKept ? 0 : 1;

using System.Globalization;
using LockActors.Upgrade;

// FROM FROM-SILO FROM-CLIENT TO-SILO TO-CLIENT ROUNDS FROM-SAVES-LOCKS DELAY-MS: replaces the silos of a cluster under
// load, one by one; see eng/upgrade.sh. Ends with 0 when every promise was kept.
var from = new Build(args[0], args[1], args[2]) { SavesLocks = bool.Parse(args[6]) };
var today = new Build("today", args[3], args[4]);
var rounds = int.Parse(args[5], CultureInfo.InvariantCulture);
var latency = TimeSpan.FromMilliseconds(int.Parse(args[7], CultureInfo.InvariantCulture));
return await RollingUpgrade.RunAsync(from, today, rounds, latency) ? 0 : 1;

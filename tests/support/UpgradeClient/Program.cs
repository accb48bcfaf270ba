#if SAVED_LOCKS
using System.Globalization;
using LockActors.Redis;
#endif
using LockActors.UpgradeClient;

// NAME NEXT http SERVER | NAME NEXT orleans MEMBERSHIP CLUSTER-ID: a client that loads a cluster while its silos are
// replaced, from the first line that it reads to the line "end". After "go saving" it also saves and re-enters locks,
// and each line in between makes it resume released ones. It is compiled against releases too, so it uses only what
// they have.
// silo REDIS CLUSTER-ID PORT GATEWAY-PORT [MASTERS YOUNG-MASTERS MAX-TTL]: an application's silo.
// storage-silo, with the same arguments: one whose leases are in Redis grain storage. Only today's build has it.
// hold REDIS CLUSTER-ID LOCKS | busy REDIS CLUSTER-ID LOCKS LONG-TTL: a client of it.
// steady REDIS CLUSTER-ID | steady-silo, with the arguments of silo: a plain client or a silo with a steady load.
// renewing REDIS CLUSTER-ID LOCKS: a plain client that only holds locks. These three wait for a line before they begin.
// burst, with the arguments of steady: a plain client that asks for many locks of one silo at once.
// After those arguments, --web leaves lock grains out of a silo, and --tenants makes every call need a tenant.
#if SAVED_LOCKS
var setup = new ApplicationSetup(HasLockGrains: !args.Contains("--web"), HasTenants: args.Contains("--tenants"));
args = Array.FindAll(args, static argument => argument is not ("--web" or "--tenants"));
if (args[0] is "silo" or "storage-silo" or "steady-silo")
{
    var store = args is [_, _, _, _, _, var masters, var young, var maxTtl]
        ? new RedisLeaseOptions
        {
            Masters = masters.Split(','),
            YoungMasters = Enum.Parse<YoungMasters>(young),
            MaxTtl = Duration(maxTtl),
        }
        : new RedisLeaseOptions { Masters = [args[1]] };
    await ApplicationSilo.RunAsync(args[1], store, args[2], Number(args[3]), Number(args[4]), role: args[0], setup);
    return;
}

if (args[0] is "steady" or "renewing" or "burst")
{
    await using var cluster = await Connection.OverOrleansAsync(args[1], args[2], hasDefaults: true);
    setup.EnterTenant();
    await (args[0] switch
    {
        "steady" => GrainLocks.RunSteadyLoadAsync(cluster.Grains),
        "burst" => new BurstLoad(cluster.Grains).RunAsync(),
        _ => GrainLocks.RunRenewingLoadAsync(cluster.Grains, Number(args[3])),
    });
    return;
}

if (args[0] is "hold" or "busy")
{
    await using var cluster = await Connection.OverOrleansAsync(args[1], args[2]);
    await HoldingLoad.RunAsync(cluster.Service, Number(args[3]), args[0] == "busy" ? Duration(args[4]) : null);
    return;
}

static TimeSpan Duration(string text) => TimeSpan.Parse(text, CultureInfo.InvariantCulture);

static int Number(string text) => int.Parse(text, CultureInfo.InvariantCulture);
#endif

await using var connection = args[2] == "http"
    ? Connection.OverHttp(new Uri(args[3]))
    : await Connection.OverOrleansAsync(args[3], args[4]);
using var load = new Load(connection.Service, args[0], args[1]);
var go = Task.Run(Console.In.ReadLine);
var end = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
List<Task> work = [load.RunAsync(go, end.Task)];
Func<Task> present = static () => Task.CompletedTask;
await await Task.WhenAny(go, work[0]);
#if SAVED_LOCKS
using var saving = new SavingLoad(connection.Service, args[0]);
if (await go == "go saving")
{
    work.Add(saving.RunAsync(end.Task));
    work.Add(ReenteringLoad.RunAsync(connection.Service, end.Task));
    present = saving.PresentReleasedAsync;
}
#endif
while (await Task.Run(Console.In.ReadLine) is { } line and not "end")
{
    await present();
    Console.WriteLine($"done: {line}");
}

end.SetResult();
await Task.WhenAll(work);
Console.WriteLine("over");

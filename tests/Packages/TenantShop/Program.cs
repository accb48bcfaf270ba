// Replaces every silo of a multi-tenant shop under load, and prints what happened as lines of "name = count".
// Arguments: --redis CONNECTION --ports P1,...,P16 [--waitForRenewals true]
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Shop;

var settings = new ConfigurationBuilder().AddCommandLine(args).Build();
var cluster = new Cluster(settings["redis"]!, new Queue<int>(settings["ports"]!.Split(',').Select(int.Parse)));

await WorkerGrainTest.RunAsync();

List<(IHost Host, bool HasLockGrains)> firstSilos = [];
foreach (var hasLockGrains in new[] { true, false, true, false })
{
    firstSilos.Add((await cluster.StartSiloAsync(hasLockGrains), hasLockGrains));
}

var client = await cluster.StartClientAsync();
var load = new Load(client.Services.GetRequiredService<IGrainFactory>());
await load.StartAsync();

foreach (var (silo, hasLockGrains) in firstSilos)
{
    await cluster.StartSiloAsync(hasLockGrains);

    // Every checkout holds its lock when the silo stops, so those on that silo must move with their locks.
    await load.NextRoundAsync();
    await silo.StopAsync();
    silo.Dispose();
    Counts.Add("silos replaced");
    load.RepeatPendingCalls();
    await load.RenewPermitsAsync();
}

await load.NextRoundAsync();
if (settings.GetValue<bool>("waitForRenewals"))
{
    await load.WaitForRenewalsAsync();
}

await load.StopAsync();
Counts.Print();
Console.WriteLine("done");

using LockActors.Samples.Orleans;
using LockActors.Silo.OwnRedis;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

// A shop on two silos and a client, in one process. Its orders lock the stock item that they share.
// dotnet run --project samples/LockActors.Samples.Orleans [-- --redis HOST:PORT --port FIRST_OF_FIVE]
// Without --redis it starts a redis-server of its own, which must be on the PATH.
var settings = new ConfigurationBuilder().AddCommandLine(args).Build();
using var ownRedis = settings["redis"] is null ? OwnRedisServers.Start(1) : null;
var port = settings.GetValue("port", 11121);
var fraudCheck = new FraudCheck();
var hosts = new Hosts(settings["redis"] ?? ownRedis!.EndPoints[0], settings, fraudCheck);

using var first = await hosts.StartSiloAsync("silo-1", siloPort: port, gatewayPort: port + 1);
using var second = await hosts.StartSiloAsync("silo-2", siloPort: port + 2, gatewayPort: port + 3);
using var client = await hosts.StartClientAsync();
Console.WriteLine("Two silos and a client are running. Membership, leases and grain state are in Redis.");

var shop = new Shop(client.Services.GetRequiredService<IGrainFactory>(), fraudCheck);
await shop.SellToCompetingOrdersAsync();
await shop.RefuseAStaleLockHolderAsync();
IHost? third = null;
await shop.CheckOutWhileGrainsMoveAsync(
    async () => third = await hosts.StartSiloAsync("silo-3", siloPort: port + 4, gatewayPort: 0));

await client.StopAsync();
using (third)
{
    await third!.StopAsync();
}

await second.StopAsync();
await first.StopAsync();

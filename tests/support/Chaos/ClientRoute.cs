using LockActors.Actors;
using LockActors.Chaos.Stores;
using LockActors.Client.Http;
using LockActors.Cluster;
using LockActors.Redis;
using LockActors.TestKit;
using Microsoft.Extensions.Logging;

namespace LockActors.Chaos;

/// <summary>How a client process reaches its locks, as its arguments say.</summary>
internal static class ClientRoute
{
    public static async Task<ILockService> ConnectAsync(string[] way, LogLines errors, bool isHealthy) => way switch
    {
        ["file", var path] => FileKills.Open(path),
        ["http", var server] => new HttpLockService(
            new Uri(server), isHealthy ? HealthyRun.HttpOptions : null, log: new Logger<HttpLockService>(errors)),
        ["orleans", var membership, var id] => (await ClusterClient.ConnectAsync(membership, id)).Service,
        ["plain" or "registered", var membership, var id] =>
            await ApplicationClient.ConnectAsync(membership, id, registers: way[0] == "registered"),
        _ => OverRedis(way[1..], errors, isHealthy),
    };

    public static LockMode[] ModesOf(string[] way) => way switch
    {
        ["redis", _, _, _, _] or ["file", _] => [LockMode.Exclusive, LockMode.Shared, LockMode.Semaphore],
        ["redis", ..] => [LockMode.Exclusive],
        _ => [LockMode.Exclusive, LockMode.Shared, LockMode.Semaphore, LockMode.Upgradeable],
    };

    private static LocalLockService OverRedis(string[] words, LogLines errors, bool isHealthy)
    {
        var catchesUp = bool.Parse(words[2]);
        var maxTtl = catchesUp ? CatchingUpMasters.LongTtl : Load.Ttl;
        var limits = isHealthy ? HealthyRun.Limits : new LockLimits { MaxTtl = maxTtl };
        var options = new RedisLeaseOptions
        {
            Replicas = CommandLine.Number("replicas", words[0], 0),
            ShortFences = bool.Parse(words[1]),
            YoungMasters = catchesUp ? YoungMasters.CatchUp : YoungMasters.Exclude,
            Masters = words[3..],
            MaxTtl = limits.MaxTtl,
        };
        var store = RedisLeaseStores.Create(isHealthy ? HealthyRun.Patient(options) : options, log: errors);
        return new(new LocalLockOptions { Limits = limits, Store = store, Audit = errors });
    }
}

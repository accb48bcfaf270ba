using System.Collections.Concurrent;
using dotnet_etcd;
using Etcdserverpb;
using Google.Protobuf;
using Grpc.Core;
using V3Lockpb;
using EtcdLockRequest = V3Lockpb.LockRequest;

namespace LockActors.Bench.Systems;

/// <summary>The lock API of etcd. Leases are reused, so there is one for each worker, and a pair is two calls.
/// </summary>
internal sealed class EtcdTaker(int port) : ILockTaker
{
    /// <summary>Longer than any run, so that etcd is not charged for keep-alive calls.</summary>
    private static readonly TimeSpan LeaseTtl = TimeSpan.FromDays(1);

    private readonly ConcurrentQueue<long> _freeLeases = new();
    private readonly EtcdClient _client = new(
        $"http://127.0.0.1:{port}",
        configureChannelOptions: static options => options.Credentials = ChannelCredentials.Insecure);

    public async ValueTask<object> TakeAsync(LockKey key)
    {
        if (!_freeLeases.TryDequeue(out var lease))
        {
            lease = (await _client.LeaseGrantAsync(new LeaseGrantRequest { TTL = (long)LeaseTtl.TotalSeconds })).ID;
        }

        var grant = await _client.LockAsync(
            new EtcdLockRequest { Name = ByteString.CopyFromUtf8(key.Value), Lease = lease });
        return new Held(grant.Key, lease);
    }

    public async ValueTask ReleaseAsync(LockKey key, object taken)
    {
        var held = (Held)taken;
        await _client.UnlockAsync(new UnlockRequest { Key = held.Key });
        _freeLeases.Enqueue(held.Lease);
    }

    private sealed record Held(ByteString Key, long Lease);
}

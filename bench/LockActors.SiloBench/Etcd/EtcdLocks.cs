using Etcdserverpb;
using Google.Protobuf;
using LockActors.UpgradeClient;

namespace LockActors.SiloBench.Etcd;

/// <summary>Exclusive locks by etcd's recipe: each caller writes a key with its lease under the lock's prefix, and the
/// oldest key holds the lock.</summary>
/// <remarks>The recipe runs in the client, where each step can be repeated on a new leader. With the server's
/// blocking lock call, a client cannot distinguish a hung member from a held lock.</remarks>
internal sealed class EtcdLocks(EtcdConnection connection)
{
    public const string Role = "etcd";

    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(20);

    public static async Task RunSteadyLoadAsync(string[] addresses)
    {
        using var connection = new EtcdConnection();
        await connection.ConnectAsync(addresses);
        var locks = new EtcdLocks(connection);
        await new SteadyLoad(number => locks.AcquireAsync($"held/{number}"), locks.AcquireAsync).RunAsync();
    }

    private async Task<AnyHandle> AcquireAsync(string name)
    {
        var deadline = EtcdConnection.Now + SteadyLoad.Wait;
        var lease = new EtcdLease(connection);
        try
        {
            await lease.GrantAsync(deadline);
            await QueueAsync(name, lease.Id, deadline);
            return new(lease, () => lease.IsValid);
        }
        catch
        {
            // The clean-up does not count towards the duration of the call.
            _ = lease.DisposeAsync().AsTask();
            throw;
        }
    }

    private async Task QueueAsync(string name, long lease, TimeSpan deadline)
    {
        var own = new PutRequest { Key = ByteString.CopyFromUtf8($"{name}/{lease:x}"), Lease = lease };
        var byAge = new RangeRequest
        {
            Key = ByteString.CopyFromUtf8($"{name}/"),
            RangeEnd = ByteString.CopyFromUtf8($"{name}{(char)('/' + 1)}"),
            SortTarget = RangeRequest.Types.SortTarget.Create,
            SortOrder = RangeRequest.Types.SortOrder.Ascend,
        };
        var join = new TxnRequest
        {
            Success = { new RequestOp { RequestPut = own }, new RequestOp { RequestRange = byAge } },
        };
        var joined = await connection.CallAsync(
            (channel, call) => new KV.KVClient(channel).TxnAsync(join, call).ResponseAsync, deadline);
        var queue = joined.Responses[1].ResponseRange;
        while (queue.Kvs.ToList().FindIndex(key => key.Lease == lease) is var position and not 0)
        {
            await RealTime.WaitAsync(Math.Max(1, position) * PollInterval);
            queue = await connection.CallAsync(
                (channel, call) => new KV.KVClient(channel).RangeAsync(byAge, call).ResponseAsync, deadline);
        }
    }
}

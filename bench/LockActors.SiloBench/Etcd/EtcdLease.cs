using Etcdserverpb;
using Grpc.Core;
using Grpc.Net.Client;
using LockActors.UpgradeClient;

namespace LockActors.SiloBench.Etcd;

/// <summary>A lease of etcd, which is renewed after each third of its TTL. Disposing revokes it, which deletes its
/// keys.</summary>
internal sealed class EtcdLease(EtcdConnection connection) : IAsyncDisposable
{
    private readonly PeriodicTimer _renewals = new(SteadyLoad.Ttl / 3);
    private long _validUntil;

    /// <summary>The client chooses the id, so that a repeated grant creates no second lease.</summary>
    public long Id { get; } = Random.Shared.NextInt64(1, long.MaxValue);

    public bool IsValid => EtcdConnection.Now < ValidUntil;

    private TimeSpan ValidUntil
    {
        get => new(Volatile.Read(ref _validUntil));
        set => Volatile.Write(ref _validUntil, value.Ticks);
    }

    public async Task GrantAsync(TimeSpan deadline)
    {
        ValidUntil = EtcdConnection.Now + SteadyLoad.Ttl;
        var request = new LeaseGrantRequest { ID = Id, TTL = (long)SteadyLoad.Ttl.TotalSeconds };
        try
        {
            await connection.CallAsync(
                (channel, call) => ClientOf(channel).LeaseGrantAsync(request, call).ResponseAsync, deadline);
        }
        catch (RpcException error) when (error.StatusCode == StatusCode.FailedPrecondition)
        {
            // An earlier attempt has created it.
        }

        _ = KeepAliveAsync();
    }

    public async ValueTask DisposeAsync()
    {
        _renewals.Dispose();
        try
        {
            await connection.CallAsync(
                (channel, call) => ClientOf(channel).LeaseRevokeAsync(new() { ID = Id }, call).ResponseAsync,
                EtcdConnection.Now + SteadyLoad.Wait);
        }
        catch (Exception error) when (error is RpcException or TimeoutException)
        {
            // It has been revoked, or will expire. Disposing a handle of LockActors does not throw either.
        }
    }

    private static Etcdserverpb.Lease.LeaseClient ClientOf(GrpcChannel channel) => new(channel);

    private async Task KeepAliveAsync()
    {
        try
        {
            while (await _renewals.WaitForNextTickAsync())
            {
                var renewedUntil = await connection.CallAsync(RenewAsync, ValidUntil);
                ValidUntil = IsValid ? renewedUntil : TimeSpan.Zero;
            }
        }
        catch (Exception error)
        {
            Console.WriteLine($"{TimeProvider.System.GetUtcNow():mm:ss.f} lost: {error.Message}");
        }
    }

    /// <returns>The end of the validity. The TTL of an expired lease is zero.</returns>
    private async Task<TimeSpan> RenewAsync(GrpcChannel channel, CallOptions call)
    {
        var sent = EtcdConnection.Now;
        using var stream = ClientOf(channel).LeaseKeepAlive(call);
        await stream.RequestStream.WriteAsync(new() { ID = Id });
        await stream.RequestStream.CompleteAsync();
        return await stream.ResponseStream.ReadAllAsync().ToListAsync() is [var reply]
            ? sent + TimeSpan.FromSeconds(reply.TTL)
            : throw new RpcException(new(StatusCode.Unavailable, "The stream ended without a reply."));
    }
}

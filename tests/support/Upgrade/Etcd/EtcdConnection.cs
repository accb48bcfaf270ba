using Grpc.Core;
using Grpc.Net.Client;

namespace LockActors.Upgrade.Etcd;

/// <summary>Sends calls to one member of etcd, and turns to the next member when a call fails or times out.</summary>
internal sealed class EtcdConnection(string[] addresses) : IDisposable
{
    /// <summary>Half of etcd's election timeout. A request that was forwarded to a failed leader gets no answer for
    /// 7 s, so a longer timeout would measure the client and not the election.</summary>
    private static readonly TimeSpan AttemptTimeout = TimeSpan.FromMilliseconds(500);

    private static readonly TimeSpan RetryPause = TimeSpan.FromMilliseconds(25);

    /// <summary>Makes a member without a leader refuse at once, as <c>WithRequireLeader</c> does in etcd's client.
    /// </summary>
    private static readonly Metadata RequireLeader = new() { { "hasleader", "true" } };

    private readonly GrpcChannel[] _channels = Array.ConvertAll(addresses, static address => GrpcChannel.ForAddress(
        address,
        new() { HttpHandler = new SocketsHttpHandler { UseProxy = false, EnableMultipleHttp2Connections = true } }));

    private int _failovers;

    public static TimeSpan Now => TimeProvider.System.GetElapsedTime(0);

    /// <summary>Repeats an idempotent call until it succeeds.</summary>
    /// <param name="deadline">The value of <see cref="Now"/> from which no further attempt begins.</param>
    /// <exception cref="TimeoutException">The deadline has passed.</exception>
    public async Task<T> CallAsync<T>(Func<GrpcChannel, CallOptions, Task<T>> send, TimeSpan deadline)
    {
        var failure = "none";
        while (Now < deadline)
        {
            var failovers = Volatile.Read(ref _failovers);
            try
            {
                var call = new CallOptions(RequireLeader, TimeProvider.System.GetUtcNow().UtcDateTime + AttemptTimeout);
                return await send(_channels[failovers % _channels.Length], call);
            }
            catch (RpcException error) when (error.StatusCode is not (StatusCode.NotFound
                or StatusCode.FailedPrecondition))
            {
                // Calls that fail together cause one failover.
                Interlocked.CompareExchange(ref _failovers, failovers + 1, failovers);
                failure = $"{error.StatusCode} {error.Status.Detail}";
                await Task.Delay(RetryPause, TimeProvider.System);
            }
        }

        throw new TimeoutException($"The deadline of a call of etcd has passed. Last failure: {failure}");
    }

    public void Dispose() => Array.ForEach(_channels, static channel => channel.Dispose());
}

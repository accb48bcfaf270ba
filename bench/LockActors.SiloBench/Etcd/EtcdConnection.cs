using Etcdserverpb;
using Grpc.Core;
using Grpc.Net.Client;

namespace LockActors.SiloBench.Etcd;

/// <summary>Sends calls to the leader of etcd, and repeats unanswered ones as soon as there is a new leader.</summary>
/// <remarks>Trying the members in turn would be unfair to etcd. A long timeout outlasts the election, and a short one
/// keeps sending the backlog to a hung member.</remarks>
internal sealed class EtcdConnection : IDisposable
{
    private static readonly TimeSpan AttemptTimeout = TimeSpan.FromSeconds(3);

    /// <summary>The pause between probes of a member, and before a retry. It equals etcd's heartbeat.</summary>
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(100);

    private readonly Lock _gate = new();
    private readonly TaskCompletionSource _hasLeader = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private volatile Leadership? _leader;
    private volatile bool _isDisposed;

    public static TimeSpan Now => TimeProvider.System.GetElapsedTime(0);

    /// <summary>The index of the leader's address.</summary>
    public int Leader => _leader!.Member;

    /// <summary>Waits until one of the members is the leader.</summary>
    public Task ConnectAsync(IEnumerable<string> addresses)
    {
        _ = Task.WhenAll(addresses.Select(ProbeAsync));
        return _hasLeader.Task.WaitAsync(TimeSpan.FromMinutes(1));
    }

    /// <summary>Repeats an idempotent call until it succeeds.</summary>
    /// <param name="deadline">The value of <see cref="Now"/> from which no further attempt begins.</param>
    /// <exception cref="TimeoutException">The deadline has passed.</exception>
    public async Task<T> CallAsync<T>(Func<GrpcChannel, CallOptions, Task<T>> send, TimeSpan deadline)
    {
        var failure = "none";
        while (Now < deadline)
        {
            var leader = _leader!;
            try
            {
                return await send(leader.Channel, NewAttempt().WithCancellationToken(leader.Ended.Token));
            }
            catch (Exception error) when (IsTransient(error))
            {
                failure = error.Message;
                await (leader == _leader ? RealTime.WaitAsync(Pause) : Task.CompletedTask);
            }
        }

        throw new TimeoutException($"The deadline of a call of etcd has passed. Last failure: {failure}");
    }

    public void Dispose() => _isDisposed = true;

    private static CallOptions NewAttempt() =>
        new(deadline: TimeProvider.System.GetUtcNow().UtcDateTime + AttemptTimeout);

    private static bool IsTransient(Exception error) => error is OperationCanceledException or IOException
        or RpcException { StatusCode: not (StatusCode.NotFound or StatusCode.FailedPrecondition) };

    private async Task ProbeAsync(string address, int member)
    {
        using var handler = new SocketsHttpHandler { UseProxy = false, EnableMultipleHttp2Connections = true };
        using var channel = GrpcChannel.ForAddress(address, new() { HttpHandler = handler });
        while (!_isDisposed)
        {
            try
            {
                var status = await new Maintenance.MaintenanceClient(channel).StatusAsync(new(), NewAttempt());
                if (status.Leader == status.Header.MemberId)
                {
                    Follow(member, channel, status.RaftTerm);
                }
            }
            catch (RpcException)
            {
                // The member is down or silent.
            }

            await RealTime.WaitAsync(Pause);
        }
    }

    private void Follow(int member, GrpcChannel channel, ulong term)
    {
        lock (_gate)
        {
            var before = _leader;
            if (before is null || term > before.Term || (term == before.Term && member != before.Member))
            {
                _leader = new(member, channel, term, new());
                _ = before?.Ended.CancelAsync();
                _hasLeader.TrySetResult();
            }
        }
    }

    private sealed record Leadership(int Member, GrpcChannel Channel, ulong Term, CancellationTokenSource Ended);
}

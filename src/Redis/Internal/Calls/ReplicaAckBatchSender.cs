using System.Globalization;
using LockActors.Redis.Scripts;
using Microsoft.Extensions.Logging;
using StackExchange.Redis;

namespace LockActors.Redis;

/// <summary>Sends the changes that count only once replicas have them. Each batch is a script followed by
/// <c>WAIT</c>.</summary>
/// <remarks><c>WAIT</c> covers only its own connection, and blocks the commands behind it. Each batch therefore has a
/// connection to itself, and calls queue until one is free.</remarks>
/// <param name="connect">Opens a connection to the master.</param>
internal sealed class ReplicaAckBatchSender(
    RedisLeaseOptions options, Func<Task<IConnectionMultiplexer>> connect, ILogger log) : IAsyncDisposable
{
    private const int Connections = 2;

    private readonly Lock _gate = new();
    private readonly Queue<LeaseCall> _waiting = [];
    private readonly ReplicaAckConnection[] _connections =
        [.. Enumerable.Range(0, Connections).Select(_ => new ReplicaAckConnection(connect))];

    private int _busy;
    private volatile string? _missing;

    /// <summary>Describes the missing replicas if too few acknowledged the last change; otherwise null.</summary>
    public string? Missing => _missing;

    /// <summary>The timeout of <c>WAIT</c> in milliseconds. It is half of a call's timeout, because the next batch
    /// waits for this one.</summary>
    private int WaitTimeout => (int)(options.CommandTimeout / 2).TotalMilliseconds;

    /// <summary>Sends a call as soon as a connection is free. The call always ends, with a reply or a
    /// failure.</summary>
    public void Send(LeaseCall call)
    {
        ReplicaAckConnection connection;
        lock (_gate)
        {
            _waiting.Enqueue(call);
            var free = ~_busy & ((1 << Connections) - 1);
            if (free == 0)
            {
                return;
            }

            var at = int.TrailingZeroCount(free);
            _busy |= 1 << at;
            connection = _connections[at];
        }

        _ = SendAllAsync(connection);
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var connection in _connections)
        {
            await connection.DisposeAsync().ConfigureAwait(false);
        }
    }

    private async Task SendAllAsync(ReplicaAckConnection connection)
    {
        while (Next(connection) is { } calls)
        {
            await SendAsync(connection, calls).ConfigureAwait(false);
        }
    }

    /// <summary>Takes the calls of the next batch. If there are none, it frees the connection and returns
    /// null.</summary>
    private List<LeaseCall>? Next(ReplicaAckConnection connection)
    {
        lock (_gate)
        {
            var calls = new List<LeaseCall>();
            var size = _waiting.Count > 1 && _waiting.Peek().MayBeBatched ? LeaseBatch.MaxSize : 1;
            while (calls.Count < size && _waiting.TryDequeue(out var call))
            {
                if (!call.IsOver)
                {
                    calls.Add(call);
                }
            }

            if (calls.Count > 0)
            {
                return calls;
            }

            _busy &= ~(1 << Array.IndexOf(_connections, connection));
            return null;
        }
    }

    /// <summary>Sends a batch, and ends or resends each of its calls.</summary>
    private async Task SendAsync(ReplicaAckConnection connection, List<LeaseCall> calls)
    {
        try
        {
            var database = (await connection.OpenAsync().ConfigureAwait(false)).GetDatabase();
            calls.RemoveAll(static call => call.Master.Guard is GracePeriodGuard guard && guard.TryWithdraw(call));
            if (calls.Count == 0)
            {
                return;
            }

            var (replies, acknowledged) = await RunAsync(database, calls).ConfigureAwait(false);
            var missing = Judge(calls[0].Master.Name, acknowledged);
            for (var i = 0; i < calls.Count; i++)
            {
                calls[i].Master.OnReply(calls[i], LeaseBatch.ReplyTo(i, replies), missing);
            }
        }
        catch (Exception error) when (LeaseBatch.IsServerChange(error))
        {
            calls.ForEach(call => call.Master.SendAgain(call, error));
        }
        catch (RedisServerException) when (calls.Count > 1)
        {
            // Retry the calls one by one, because an ACL may forbid one key.
            foreach (var call in calls)
            {
                await SendAsync(connection, [call]).ConfigureAwait(false);
            }
        }
        catch (Exception error)
        {
            if (error is MismatchedReplyException)
            {
                await connection.DisposeAsync().ConfigureAwait(false);
            }

            calls.ForEach(call => call.Master.Fail(call, error));
        }
    }

    private async Task<(RedisResult Replies, long Acknowledged)> RunAsync(IDatabase database, List<LeaseCall> calls)
    {
        var (keys, values) = LeaseBatch.Join(calls);
        try
        {
            return await RunAsync(database, calls.Count, batch => LeaseScripts.Leases.RunAsync(
                batch, keys, values, mustBeKnown: true)).ConfigureAwait(false);
        }
        catch (RedisServerException error)
            when (RedisScript.IsUnknown(error) && calls.TrueForAll(static call => call.Generation is null))
        {
            return await RunAsync(database, calls.Count, batch => LeaseScripts.Leases.RunAnewAsync(
                batch, keys, values)).ConfigureAwait(false);
        }
    }

    /// <summary>Sends the script and <c>WAIT</c> together on one connection. After a reconnect, <c>WAIT</c> alone would
    /// report success at once.</summary>
    private async Task<(RedisResult Replies, long Acknowledged)> RunAsync(
        IDatabase database, int count, Func<IBatch, Task<RedisResult>> run)
    {
        var batch = database.CreateBatch();
        var script = run(batch).Observed();
        var wait = batch.ExecuteAsync("WAIT", [options.Replicas, WaitTimeout], CommandFlags.DemandMaster).Observed();
        batch.Execute();
        var replies = await script.ConfigureAwait(false);
        return (LeaseBatch.Check(replies, count), (long)await wait.ConfigureAwait(false));
    }

    /// <summary>Logs when replicas go missing, and when they return.</summary>
    /// <returns>The replicas that this batch lacks, or null. <see cref="Missing"/> may already describe a batch of
    /// another connection.</returns>
    private string? Judge(string master, long acknowledged)
    {
        var missing = acknowledged >= options.Replicas ? null : string.Create(
            CultureInfo.InvariantCulture, $"{acknowledged} of {options.Replicas} replicas answered");
        var last = Interlocked.Exchange(ref _missing, missing);
        if (missing is not null && last is null)
        {
            log.ReplicasMissing(master, acknowledged, options.Replicas);
        }
        else if (missing is null && last is not null)
        {
            log.ReplicasBack(master, options.Replicas);
        }

        return missing;
    }
}

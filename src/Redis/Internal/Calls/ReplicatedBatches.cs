using System.Globalization;
using LockActors.Redis.Scripts;
using Microsoft.Extensions.Logging;
using StackExchange.Redis;

namespace LockActors.Redis;

/// <summary>Sends the changes that count only when replicas have them: each batch is a script and a <c>WAIT</c>.
/// </summary>
/// <remarks><c>WAIT</c> answers for its own connection alone, and holds up what comes behind it there. So a batch has a
/// connection for itself, and calls gather until one is free.</remarks>
/// <param name="options">How leases are kept.</param>
/// <param name="connect">Makes a connection to the master.</param>
/// <param name="log">The log.</param>
internal sealed class ReplicatedBatches(
    RedisLeaseOptions options, Func<Task<IConnectionMultiplexer>> connect, ILogger log) : IAsyncDisposable
{
    private const int Connections = 2;

    private readonly Lock _gate = new();
    private readonly Queue<LeaseCall> _waiting = [];
    private readonly ReplicatedConnection[] _connections =
        [.. Enumerable.Range(0, Connections).Select(_ => new ReplicatedConnection(connect))];

    private int _busy;
    private volatile string? _missing;

    /// <summary>How many replicas had the last change, when they were too few; otherwise null.</summary>
    public string? Missing => _missing;

    /// <summary>Half of the time that a call has: the next batch waits for this one.</summary>
    private int Patience => (int)(options.CommandTimeout / 2).TotalMilliseconds;

    /// <summary>Sends a call as soon as a connection is free. Ends it in any case.</summary>
    public void Send(LeaseCall call)
    {
        ReplicatedConnection connection;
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

    private async Task SendAllAsync(ReplicatedConnection connection)
    {
        while (Next(connection) is { } calls)
        {
            await SendAsync(connection, calls).ConfigureAwait(false);
        }
    }

    /// <summary>The calls of the next batch; null when there are none, and the connection is free.</summary>
    private List<LeaseCall>? Next(ReplicatedConnection connection)
    {
        lock (_gate)
        {
            var calls = new List<LeaseCall>();
            while (calls.Count < LeaseBatch.MostTogether && _waiting.TryDequeue(out var call))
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

    /// <summary>Whatever comes of it, each call has ended then, or is sent again.</summary>
    private async Task SendAsync(ReplicatedConnection connection, List<LeaseCall> calls)
    {
        try
        {
            var database = (await connection.OpenAsync().ConfigureAwait(false)).GetDatabase();
            calls.RemoveAll(static call => call.Master.Guard?.TakesBack(call) == true);
            if (calls.Count == 0)
            {
                return;
            }

            var (replies, acknowledged) = await RunAsync(database, calls).ConfigureAwait(false);
            Judge(calls[0].Master.Name, acknowledged);
            for (var i = 0; i < calls.Count; i++)
            {
                calls[i].Master.Take(calls[i], LeaseBatch.ReplyTo(i, replies), _missing);
            }
        }
        catch (Exception error) when (LeaseBatch.MetAnotherServer(error))
        {
            calls.ForEach(call => call.Master.SendAgain(call, error));
        }
        catch (RedisServerException) when (calls.Count > 1)
        {
            // An access rule may forbid one of the locks.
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
            when (RedisScript.IsUnknown(error) && calls.TrueForAll(static call => call.Epoch is null))
        {
            return await RunAsync(database, calls.Count, batch => LeaseScripts.Leases.RunAnewAsync(
                batch, keys, values)).ConfigureAwait(false);
        }
    }

    /// <summary>Both go out on one connection, or fail: behind a reconnect a <c>WAIT</c> would say at once that all
    /// replicas have all.</summary>
    private async Task<(RedisResult Replies, long Acknowledged)> RunAsync(
        IDatabase database, int count, Func<IBatch, Task<RedisResult>> run)
    {
        var batch = database.CreateBatch();
        var script = run(batch);
        var wait = batch.ExecuteAsync("WAIT", [options.Replicas, Patience], CommandFlags.DemandMaster);
        batch.Execute();
        var replies = await script.ConfigureAwait(false);
        return (LeaseBatch.Check(replies, count), (long)await wait.ConfigureAwait(false));
    }

    /// <summary>Tells when replicas begin to be missing, and when they are back.</summary>
    private void Judge(string master, long acknowledged)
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
    }
}

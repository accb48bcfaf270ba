using LockActors.Redis.Scripts;
using StackExchange.Redis;

namespace LockActors.Redis;

/// <summary>Sends the calls of one master. What costs most of a call is its way, so calls that come while one is under
/// way go together in one script, as soon as a thread is free to send them: a batch is as large as the process is busy,
/// and no call waits for the reply to another one.</summary>
internal sealed class LeaseBatches
{
    private readonly Lock _gate = new();
    private List<LeaseCall>? _waiting;
    private int _underWay;

    /// <summary>The keys of a Redis Cluster are in different places.</summary>
    private volatile bool _isCluster;

    /// <summary>Sends a call whose connection is there. Ends it in any case.</summary>
    public void Send(LeaseCall call)
    {
        var isAlone = Interlocked.Increment(ref _underWay) == 1;
        if (isAlone || _isCluster)
        {
            _ = SendAsync([call]);
        }
        else if (Gather(call))
        {
            ThreadPool.UnsafeQueueUserWorkItem(static batches => batches.SendGathered(), this, preferLocal: false);
        }
    }

    /// <summary>Whether the call is the first of its batch.</summary>
    private bool Gather(LeaseCall call)
    {
        lock (_gate)
        {
            if (_waiting is null)
            {
                _waiting = [call];
                return true;
            }

            _waiting.Add(call);
            return false;
        }
    }

    private void SendGathered()
    {
        List<LeaseCall> gathered;
        lock (_gate)
        {
            gathered = _waiting!;
            _waiting = null;
        }

        if (gathered.Count <= LeaseBatch.MostTogether)
        {
            _ = SendAsync(gathered);
            return;
        }

        foreach (var calls in gathered.Chunk(LeaseBatch.MostTogether))
        {
            _ = SendAsync(calls);
        }
    }

    /// <summary>Whatever comes of it, each call has ended then.</summary>
    private async Task SendAsync(IReadOnlyList<LeaseCall> calls)
    {
        RedisResult replies;
        try
        {
            replies = await RunAsync(calls).ConfigureAwait(false);
        }
        catch (Exception error) when (LeaseBatch.MetAnotherServer(error))
        {
            Interlocked.Add(ref _underWay, -calls.Count);
            foreach (var call in calls)
            {
                call.Master.SendAgain(call, error);
            }

            return;
        }
        catch (RedisServerException error) when (RedisScript.IsToTryAgain(error))
        {
            Interlocked.Add(ref _underWay, -calls.Count);
            foreach (var call in calls)
            {
                call.Master.SendLater(call);
            }

            return;
        }
        catch (Exception error) when (calls.Count > 1 && error is RedisCommandException or RedisServerException)
        {
            // An access rule may forbid one of the locks, and a cluster keeps them in different places.
            _isCluster |= error is RedisCommandException;
            foreach (var call in calls)
            {
                _ = SendAsync([call]);
            }

            return;
        }
        catch (Exception error)
        {
            Interlocked.Add(ref _underWay, -calls.Count);
            foreach (var call in calls)
            {
                call.Master.Fail(call, error);
            }

            return;
        }

        var isAlone = Interlocked.Add(ref _underWay, -calls.Count) == 0 && calls.Count == 1;
        for (var i = 0; i < calls.Count; i++)
        {
            calls[i].Master.Take(calls[i], LeaseBatch.ReplyTo(i, replies), isAlone: isAlone);
        }
    }

    private static async Task<RedisResult> RunAsync(IReadOnlyList<LeaseCall> calls)
    {
        var (keys, values) = LeaseBatch.Join(calls);
        var replies = await LeaseScripts.Leases
            .RunAsync(calls[0].Connection!.GetDatabase(), keys, values, mustBeKnown: HasVotes(calls))
            .ConfigureAwait(false);
        return LeaseBatch.Check(replies, calls.Count);
    }

    private static bool HasVotes(IReadOnlyList<LeaseCall> calls)
    {
        for (var i = 0; i < calls.Count; i++)
        {
            if (calls[i].Epoch is not null)
            {
                return true;
            }
        }

        return false;
    }
}

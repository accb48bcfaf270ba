using LockActors.Monitoring;
using StackExchange.Redis;

namespace LockActors.Redis;

/// <summary>Reads the state of a master for health checks and the dashboard.</summary>
internal static class MasterHealth
{
    /// <summary>A master that takes longer counts as down, even if locks may wait longer for it.</summary>
    private static readonly TimeSpan MaxTimeout = TimeSpan.FromSeconds(1);

    /// <summary>The time for which a report waits for a master.</summary>
    public static TimeSpan Limit(TimeSpan timeout) => timeout < MaxTimeout ? timeout : MaxTimeout;

    public static async Task<StoreMaster> ReadAsync(RedisMaster master, TimeSpan timeout, TimeProvider time)
    {
        try
        {
            return await ProbeAsync(master, time).Observed().WaitAsync(Limit(timeout), time).ConfigureAwait(false);
        }
        catch (Exception error) when (RedisMaster.IsFailure(error))
        {
            // Being down is a valid result here. It is logged when a lock needs the master.
            return new StoreMaster { EndPoint = master.Name };
        }
    }

    private static async Task<StoreMaster> ProbeAsync(RedisMaster master, TimeProvider time)
    {
        var connection = await master.Link.ConnectAsync().ConfigureAwait(false);
        if (!connection.IsConnected)
        {
            return new StoreMaster { EndPoint = master.Name };
        }

        var database = connection.GetDatabase();
        var startedAt = time.GetTimestamp();
        await database.PingAsync().ConfigureAwait(false);
        var latency = time.GetElapsedTime(startedAt);
        ServerInfo info;
        try
        {
            info = await master.Link.InfoAsync(connection, "default", byAny: true).Observed()
                .WaitAsync(MaxTimeout, time).ConfigureAwait(false);
        }
        catch (RedisServerException)
        {
            // An ACL forbids INFO. The master is up, and reports no more than that.
            var votes = master.Guard is not QuorumGuard { Status: not VoterStatus.Voter };
            return new StoreMaster { EndPoint = master.Name, Up = true, Latency = latency, Votes = votes };
        }

        var votesIn = master.Guard?.AdmitsIn(info) ?? TimeSpan.Zero;
        var isCatchingUp = false;
        if (votesIn > TimeSpan.Zero && !info.IsReadOnly && master.Guard is QuorumGuard guard)
        {
            var runId = info.IsClusterNode ? guard.RunIf(VoterStatus.Young)?.Id : info.RunId;

            // A copy ends with the admission, so the master is shown as catching up until it is shown as voting.
            isCatchingUp = await guard.Record.IsCatchingUpAsync(connection).ConfigureAwait(false);
            if (await guard.Record.IsAdmittedAsync(connection, runId).ConfigureAwait(false))
            {
                (votesIn, isCatchingUp) = (TimeSpan.Zero, false);
            }
        }

        var isDuplicate = master.Guard is QuorumGuard { Status: VoterStatus.Duplicate };
        return new StoreMaster
        {
            EndPoint = master.Name,
            Up = true,
            Latency = latency,
            RunTime = info.Uptime,
            ReadOnly = info.IsReadOnly,
            Votes = votesIn == TimeSpan.Zero && !info.IsReadOnly && !isDuplicate,
            VotesIn = votesIn > TimeSpan.Zero ? votesIn : null,
            CatchingUp = isCatchingUp,
        };
    }
}

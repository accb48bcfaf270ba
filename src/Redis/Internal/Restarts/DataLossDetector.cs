using LockActors.Actors;

namespace LockActors.Redis;

/// <summary>Gives a silo access to the <see cref="RestartMonitor"/> of its Redis.</summary>
/// <param name="timeout">The timeout of one command.</param>
internal sealed class DataLossDetector(
    RestartMonitor monitor, RedisCommands commands, TimeSpan timeout, TimeProvider time) : IDetectsDataLoss
{
    public event Action<DataLoss>? DataLost
    {
        add
        {
            monitor.DataLost += value;
            foreach (var loss in monitor.Periods.All.Select(static grace => grace.Loss).OfType<DataLoss>())
            {
                value?.Invoke(loss);
            }
        }

        remove => monitor.DataLost -= value;
    }

    public ValueTask<bool> ProbeAsync(LockKey key) => new(TryProbeAsync(monitor.Periods.Of(commands.NameOf(key))));

    public async ValueTask<bool> ReachesAsync(string serverId)
    {
        // A shard that does not answer must not delay the answer about another one.
        await foreach (var probe in Task.WhenEach(monitor.Periods.All.Select(IsServerAsync)).ConfigureAwait(false))
        {
            if (await probe.ConfigureAwait(false))
            {
                return true;
            }
        }

        return false;

        async Task<bool> IsServerAsync(GracePeriod grace) =>
            await TryProbeAsync(grace).ConfigureAwait(false) && RestartProbeResult.ServerIdOf(grace.Marker) == serverId;
    }

    private async Task<bool> TryProbeAsync(GracePeriod grace)
    {
        var probe = monitor.ProbeAgainAsync(grace).Observed();
        await probe.WaitAsync(2 * timeout, time).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

        // A probe applies nothing if the connection or the shards have changed meanwhile.
        return probe.IsCompletedSuccessfully && grace.IsKnown;
    }
}

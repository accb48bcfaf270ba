namespace LockActors.Redis.Redlock;

internal sealed partial class RedlockLeaseStore
{
    private readonly Lazy<Task> _connecting;
    private volatile bool _hasVoted;

    /// <summary>How long each master has for a vote. The first one waits until a majority can vote, and has the time
    /// that one Redis has: what is usual is too short to connect, and for a program that has just started. One that
    /// tries once and ends has no second vote.</summary>
    /// <param name="usual">How long a later vote may take.</param>
    /// <param name="most">How long it is of any use.</param>
    private async ValueTask<TimeSpan> TimeForVoteAsync(TimeSpan usual, TimeSpan most)
    {
        if (_hasVoted)
        {
            return usual;
        }

        await _connecting.Value.ConfigureAwait(false);
        var first = _masters.Select(TimeForCommand).Append(most).Min();
        return first > usual ? first : usual;
    }

    private TimeSpan TimeForCommand(RedisMaster master) => master.TimeFor(_options.CommandTimeout);

    private async Task ConnectAsync()
    {
        var asked = _masters.Select(master => master.StandingAsync(TimeForCommand(master)).AsTask()).ToList();
        while (asked.Count > 0 && _masters.Count(static master => master.Standing() == VoterStatus.Voter) < Majority)
        {
            asked.Remove(await Task.WhenAny(asked).ConfigureAwait(false));
        }
    }
}

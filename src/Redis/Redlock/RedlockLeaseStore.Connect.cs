namespace LockActors.Redis.Redlock;

internal sealed partial class RedlockLeaseStore
{
    private readonly Lazy<Task> _connecting;
    private volatile bool _hasVoted;

    /// <summary>Gets the timeout of a vote. The first vote waits until a majority can vote, and gets the timeout of a
    /// single Redis. The usual one is too short for connecting and for cold code, and a program that tries once has no
    /// second vote.</summary>
    /// <param name="usual">The timeout of later votes.</param>
    /// <param name="most">The longest timeout that is of any use.</param>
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
        var asked = _masters.Zip(_voters, (master, voter) => voter.GetStatusAsync(TimeForCommand(master)).AsTask())
            .ToList();
        while (asked.Count > 0 && _voters.Count(static voter => voter.Status == VoterStatus.Voter) < Majority)
        {
            asked.Remove(await Task.WhenAny(asked).ConfigureAwait(false));
        }
    }
}

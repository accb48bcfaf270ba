using LockActors.Actors;
using LockActors.Engine;
using Microsoft.Extensions.Logging;

namespace LockActors.Redis.Redlock;

/// <summary>Removes keys from the masters of a quorum that last longer than any lease can, as they do after a master's
/// clock went back.</summary>
internal sealed class OverlongKeyRemover(
    RedisMaster[] masters, RedisCommands commands, RedisLeaseOptions options, ILogger log)
{
    /// <summary>Removes overlong keys on every master separately, because each has its own clock.</summary>
    public async ValueTask<StoreReply> RemoveAsync(LockKey key, StoreEffect effect)
    {
        var removal = commands.RemoveOverlong(key, effect.Longest, "");
        var replies = await Task.WhenAll(
            masters.Select(master => master.RunAsync(removal, options.CommandTimeout).AsTask()))
            .ConfigureAwait(false);
        if (replies.Any(static reply => reply.Answer == MasterResultCode.Done))
        {
            return StoreReply.Done;
        }

        var isAbsent = replies.Count(static reply => reply.IsRefusal) >= RedlockQuorum.MajorityOf(masters.Length);
        return isAbsent ? StoreReply.Refused(StoreRefusalKind.Absent) : StoreReply.Failed;
    }

    /// <summary>Removes an overlong lease from a minority master, which would otherwise withhold its vote until
    /// another master fails. That is safe once a majority has granted this lease, because no other value can have a
    /// holder. Another program's key stays.</summary>
    public void Heal(RedlockRound round, int master, MasterReply reply)
    {
        var longest = round.Command.Longest;
        if (longest > TimeSpan.Zero && reply.Answer == MasterResultCode.HeldByOther
            && reply.HeldFor > longest && reply.HeldFor < TimeSpan.MaxValue)
        {
            HealLater(round, masters[master], round.Command.Key, longest);
        }
    }

    private void HealLater(RedlockRound round, RedisMaster master, LockKey key, TimeSpan longest) => BackgroundWork.Run(
        () => HealAsync(round, master, key, longest), error => log.CleanupFailed(error, key));

    private async Task HealAsync(RedlockRound round, RedisMaster master, LockKey key, TimeSpan longest)
    {
        var won = await round.IsWonAsync().ConfigureAwait(false);
        if (won
            && await master.LoadAsync(commands.Load(key), options.CommandTimeout).ConfigureAwait(false) is { } state
            && state.Left > longest && (state.IsLease || state.Held == LockReading.Placeholder))
        {
            log.MasterOverlong(master.Name, key, state.Left, longest);
            await master.RunAsync(commands.RemoveOverlong(key, longest, state.Held), options.CommandTimeout)
                .ConfigureAwait(false);
        }
    }
}

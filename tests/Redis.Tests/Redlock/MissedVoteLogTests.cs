using LockActors.Actors;
using LockActors.TestKit;
using Microsoft.Extensions.Logging;

namespace LockActors.Redis.Tests;

/// <summary>A vote's timeout is so short that a healthy master misses one now and then.</summary>
[Trait(TestLength.Name, TestLength.Medium)]
public sealed class MissedVoteLogTests
{
    private static readonly LockKey Key = "vote";

    [RedisFact]
    public async Task Master_ThatMissesOneVote_IsNotLogged()
    {
        await using var quorum = await Quorum.StartAsync(commandTimeout: TimeSpan.FromSeconds(30));

        await quorum.Slow.FreezeAsync();
        await quorum.VoteAsync();
        await quorum.Slow.ThawAsync();
        await quorum.UntilAllAnswerAsync();
        await quorum.VoteAsync();

        Assert.Empty(quorum.LinesOfSlow);
    }

    [RedisFact]
    public async Task Master_ThatMissesEveryVoteForACommandTimeout_IsLoggedOnceAndWhenItIsBack()
    {
        await using var quorum = await Quorum.StartAsync(commandTimeout: TimeSpan.FromMilliseconds(500));

        await quorum.Slow.FreezeAsync();
        await quorum.VoteUntilLoggedAsync("did not run");
        await quorum.VoteAsync();

        Assert.Single(quorum.LinesOfSlow);
        await quorum.Slow.ThawAsync();
        await quorum.VoteUntilLoggedAsync("accepts commands again");
    }

    private sealed class Quorum : IAsyncDisposable
    {
        private readonly LogLines _log = new(LogLevel.Information);
        private readonly RedisRig _rig;
        private readonly ILeaseStore _store;

        private Quorum(RedisRig rig, TimeSpan commandTimeout)
        {
            _rig = rig;
            var voteTimeout = TimeSpan.FromMilliseconds(200);
            _store = rig.Store(
                options => options with { NodeTimeout = voteTimeout, CommandTimeout = commandTimeout }, log: _log);
        }

        public RedisServer Slow => _rig.Servers[0];

        public IEnumerable<string> LinesOfSlow =>
            _log.All.Where(line => line.StartsWith($"Redis {Slow.EndPoint} ", StringComparison.Ordinal));

        public static async Task<Quorum> StartAsync(TimeSpan commandTimeout)
        {
            var quorum = new Quorum(await RedisRig.StartAsync(3), commandTimeout);
            await quorum.UntilAllAnswerAsync();
            quorum._log.All.Clear();
            return quorum;
        }

        /// <summary>Unlike a grant, this read waits for every master's reply or timeout.</summary>
        public async Task VoteAsync() => await _store.LookOutsideAsync(Key);

        public Task VoteUntilLoggedAsync(string text) => Poll.UntilAsync(
            async () =>
            {
                await VoteAsync();
                return LinesOfSlow.Any(line => line.Contains(text, StringComparison.Ordinal));
            },
            $"a line with '{text}'",
            LockRequests.Patience);

        public Task UntilAllAnswerAsync() => Poll.UntilAsync(
            async () => (await ((ILeaseStoreHealth)_store).AskAsync()).All(static master => master.Up),
            "all masters",
            LockRequests.Patience);

        public async ValueTask DisposeAsync()
        {
            await _rig.DisposeAsync();
            _log.Dispose();
        }
    }
}

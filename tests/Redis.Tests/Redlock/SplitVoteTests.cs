using LockActors.Actors;
using LockActors.Engine;
using LockActors.TestKit;
using StackExchange.Redis;

namespace LockActors.Redis.Tests;

/// <summary>Redlock rounds that no client wins, and how they differ from rounds that are lost to a holder.</summary>
[Trait(TestLength.Name, TestLength.Medium)]
public sealed class SplitVoteTests
{
    private const string Key = "split";
    private const string LockName = $"lock:{Key}";
    private const string FenceName = $"{{lock:{Key}}}:fence";

    private const string LeaseA = "aaaaaaaa0123456789abcdef01234567";
    private const string LeaseB = "bbbbbbbb0123456789abcdef01234567";

    // As RedLock.net writes them. The reply of a master does not tell such values apart.
    private const string ThirdPartyA = "aaaaaaaa-0123-4567-89ab-cdef01234567";
    private const string ThirdPartyB = "bbbbbbbb-0123-4567-89ab-cdef01234567";

    private static readonly TimeSpan Ttl = TimeSpan.FromMinutes(5);

    private readonly GatedClock _clock = new();

    [RedisTheory]
    [InlineData(LeaseA, LeaseB)]
    [InlineData(ThirdPartyA, ThirdPartyB)]
    public async Task Try_WhoseRivalsWithdrawTheirVotes_IsGranted(string first, string second)
    {
        await using var rig = await RedisRig.StartAsync(3);
        var masters = await VoteAsync(rig, first, second);

        var reply = await TryAsync(rig, masters[2], async () =>
        {
            await masters[0].KeyDeleteAsync(LockName);
            await masters[1].KeyDeleteAsync(LockName);
        });

        Assert.Equal(LockOutcome.Granted, reply.Outcome);
    }

    [RedisFact]
    public async Task Try_ThatSplitsTheLastTwoMasters_IsGrantedWhenItsRivalWithdraws()
    {
        await using var rig = await RedisRig.StartAsync(3);
        var masters = await VoteAsync(rig, LeaseA);

        var reply = await TryAsync(rig, masters[2], () => masters[0].KeyDeleteAsync(LockName), failing: 1);

        Assert.Equal(LockOutcome.Granted, reply.Outcome);
    }

    [RedisFact]
    public async Task Try_WhoseRivalWinsTheRetry_IsBusy()
    {
        await using var rig = await RedisRig.StartAsync(3);
        var masters = await VoteAsync(rig, LeaseA, LeaseB);

        var reply = await TryAsync(rig, masters[2], () => masters[1].StringSetAsync(LockName, LeaseA, Ttl));

        Assert.Equal(LockOutcome.Busy, reply.Outcome);
    }

    [RedisTheory]
    [InlineData(LeaseA, LeaseB)]
    [InlineData(ThirdPartyA, ThirdPartyB)]
    public async Task Try_AgainstVotesThatStayWithoutAMajority_IsUnavailable(string first, string second)
    {
        await using var rig = await RedisRig.StartAsync(3);
        var masters = await VoteAsync(rig, first, second);

        var reply = await TryAsync(rig, masters[2], static () => Task.CompletedTask);

        Assert.Equal(LockOutcome.Unavailable, reply.Outcome);
        Assert.Contains("the vote is split", reply.Cause, StringComparison.Ordinal);
        Assert.False(await masters[2].KeyExistsAsync(LockName));
    }

    [RedisTheory]
    [InlineData(LeaseA)]
    [InlineData(ThirdPartyA)]
    public async Task Place_AgainstAHolder_IsRefusedWithoutABackoff(string holder)
    {
        await using var rig = await RedisRig.StartAsync(3);
        await VoteAsync(rig, holder, holder);
        var store = await ConnectAsync(rig);
        _clock.Close();

        var reply = await store.PlaceAsync(Key, LeaseWrites.Of(1)).Soon();

        _clock.Open();
        Assert.Equal((StoreOutcome.Refused, StoreRefusalKind.HeldByOther), (reply.Outcome, reply.Refusal.Kind));
        Assert.InRange(reply.Refusal.HeldFor, TimeSpan.FromMinutes(1), Ttl);
    }

    [RedisFact]
    public async Task Place_AgainstAHolderWhoseOtherMasterFails_IsRefused()
    {
        await using var rig = await RedisRig.StartAsync(3);
        var masters = await VoteAsync(rig, LeaseA, LeaseA);
        var store = await ConnectAsync(rig, failing: 1);

        var reply = await store.PlaceAsync(Key, LeaseWrites.Of(1)).Soon();

        Assert.Equal((StoreOutcome.Refused, StoreRefusalKind.HeldByOther), (reply.Outcome, reply.Refusal.Kind));
        Assert.False(await masters[2].KeyExistsAsync(LockName));
    }

    [RedisFact]
    public async Task Place_ThatSplitsEveryRound_GivesUp()
    {
        await using var rig = await RedisRig.StartAsync(3);
        var masters = await VoteAsync(rig);
        var store = await ConnectAsync(rig);
        var effect = LeaseWrites.Of(1);
        var rounds = 0;
        StoreReply reply;
        do
        {
            await masters[0].StringSetAsync(LockName, LeaseA, Ttl);
            await masters[1].StringSetAsync(LockName, LeaseB, Ttl);
            await masters[2].KeyDeleteAsync(FenceName);
            _clock.Close();
            var placing = store.PlaceAsync(Key, effect).AsTask();
            await UntilRoundIsLostAsync(masters[2]);
            await masters[0].KeyDeleteAsync(LockName);
            _clock.Open();
            reply = await placing.Soon();
            effect = effect with { Token = new(reply.Refusal.Fence.Value + 1) };
        }
        while (++rounds < 20 && reply.Refusal.Kind == StoreRefusalKind.FenceTooLow);

        Assert.Equal(StoreOutcome.Failed, reply.Outcome);
        Assert.InRange(rounds, 2, 10);
    }

    [RedisFact]
    public async Task Tries_OfProcessesThatAreEachNearOneMaster_HaveOneWinner()
    {
        await using var rig = await RedisRig.StartAsync(3);
        var paths = Enumerable.Range(0, 3).Select(_ => rig.Servers.Select(RedisPath.To).ToArray()).ToArray();
        var services = paths.Select(own => rig.Service(options => options with
        {
            Masters = [.. own.Select(static path => $"{path.EndPoint},{PatientRedis.Words}")],
        })).ToArray();
        for (var process = 0; process < 3; process++)
        {
            await services[process].TakeSoonAsync($"warm/{process}");
            paths[process][(process + 1) % 3].ScriptDelay = TimeSpan.FromMilliseconds(20);
            paths[process][(process + 2) % 3].ScriptDelay = TimeSpan.FromMilliseconds(20);
        }

        var winners = new List<int>();
        for (var key = 0; key < 5; key++)
        {
            var replies = await Task.WhenAll(services.Select(service => service.TryAsync($"free/{key}")));
            winners.Add(replies.Count(static reply => reply.IsGranted));
        }

        await Task.WhenAll(paths.SelectMany(static own => own).Select(static path => path.DisposeAsync().AsTask()));
        Assert.Equal([1, 1, 1, 1, 1], winners);
    }

    /// <summary>Writes the votes of other clients to the first masters.</summary>
    private static async Task<IDatabase[]> VoteAsync(RedisRig rig, params string[] values)
    {
        IDatabase[] masters = [await rig.PlainAsync(0), await rig.PlainAsync(1), await rig.PlainAsync(2)];
        foreach (var (master, value) in masters.Zip(values))
        {
            await master.StringSetAsync(LockName, value, Ttl);
        }

        return masters;
    }

    /// <summary>A lost round removes its vote from the free master, and leaves its fencing counter.</summary>
    private static Task UntilRoundIsLostAsync(IDatabase free) => Poll.UntilAsync(
        async () => await free.KeyExistsAsync(FenceName) && !await free.KeyExistsAsync(LockName),
        "a round to be lost",
        LockRequests.Patience);

    private async Task<ILeaseStore> ConnectAsync(RedisRig rig, int? failing = null)
    {
        var store = rig.Store(time: _clock);
        await rig.UntilEveryMasterVotesAsync(store);
        if (failing is { } master)
        {
            // Unlike a master that is down, this one fails without a timeout.
            await rig.Servers[master].AskAsync("ACL SETUSER default -eval -evalsha");
        }

        return store;
    }

    /// <summary>Tries the lock, and lets the rivals act between its first round and its retry.</summary>
    private async Task<AcquireReply> TryAsync(RedisRig rig, IDatabase free, Func<Task> rivals, int? failing = null)
    {
        using var service = new LocalLockService(new LocalLockOptions { Store = await ConnectAsync(rig, failing) });
        _clock.Close();
        var reply = service.TryAsync(Key);
        await UntilRoundIsLostAsync(free);
        await rivals();
        _clock.Open();
        return await reply;
    }
}

using LockActors.TestKit;
using static LockActors.Redis.VoterStatus;

namespace LockActors.Redis.Tests;

/// <summary>A store opens a quorum on which release 0.9 has recorded the masters' run ids, in the key <c>lineups</c>.
/// The first master had two runs.</summary>
public sealed class StoredLineupTests : IAsyncLifetime
{
    private const string Release = "3b28013e";
    private const string Key = "{lock:}:lineups";
    private const string EarlierRunId = "5998f86cc20c62b7b3205bdfdf3838ac2dbfe2b4";

    private static readonly (string File, string Address, string RunId)[] Masters =
    [
        ("master-admitted.redis", "127.0.0.1:7001", "380459cf54d36edc656e82f9d62239e80b5f64da"),
        ("master-source.redis", "127.0.0.1:7002", "fcdde70b13c3e155470ebbeac9825167a378a8c0"),
        ("master-other-source.redis", "127.0.0.1:7003", "c3fb60989ae1a250a018f8db9bd0da5817fa4cc4"),
    ];

    private RedisRig _rig = null!;

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync() => await (_rig?.DisposeAsync() ?? default);

    [RedisFact]
    public async Task Lineups_ThatAMasterLacks_AreCopiedToIt()
    {
        _rig = await RedisRig.StartAsync(Masters.Length);
        await LoadAsync([1, 2]);

        await _rig.Store(QuorumRig.Excluding).UntilStatusAsync(Young, Young, Young);

        await Poll.UntilAsync(
            async () => (await _rig.Server.GetAsync(Key))?.Contains(EarlierRunId, StringComparison.Ordinal) == true,
            "the stored lineups",
            LockRequests.Patience);
    }

    [SkippableTheory]
    [Trait(TestLength.Name, TestLength.Medium)]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Spare_ThatReplacesARecordedMaster_HasNoVote(bool hasSameAddresses)
    {
        await StartWithLongUptimeAsync();
        await LoadAsync([1, 2], hasSameAddresses: hasSameAddresses);

        var store = _rig.Store(QuorumRig.Excluding);

        await store.UntilStatusAsync(Young, Voter, Voter);
    }

    /// <summary>With its long uptime, the first master's later run looks like a spare. <c>MaxTtl</c> is 10 minutes.
    /// </summary>
    [SkippableTheory]
    [Trait(TestLength.Name, TestLength.Medium)]
    [InlineData(5, false)]
    [InlineData(11, true)]
    public async Task Master_WithARecordedPredecessor_VotesOnlyAfterMaxTtl(int minutesAgo, bool votes)
    {
        await StartWithLongUptimeAsync();
        await LoadAsync([0, 1, 2], TimeSpan.FromMinutes(minutesAgo));

        var store = _rig.Store(QuorumRig.Excluding);

        await store.UntilStatusAsync(votes ? Voter : Young, Voter, Voter);
    }

    private async Task StartWithLongUptimeAsync()
    {
        var missing = RedisServer.WhyMissing ?? RedisServer.WhyNoOwnClock;
        Skip.If(missing is not null, missing);
        _rig = await RedisRig.StartAsync(Masters.Length, new() { HasOwnClock = true });
        await Task.WhenAll(_rig.Servers.Select(static async server =>
        {
            await server.StepClockAsync(3600);
            await Poll.UntilAsync(
                async () => new ServerInfo(await server.AskAsync("INFO server")).Uptime.TotalHours >= 1,
                "an hour of uptime",
                LockRequests.Patience);
        }));
    }

    /// <summary>Loads the keys of some masters, and makes their lineups name the test's servers. The key
    /// <c>admitted</c> keeps its stored run id, so it gives no master a vote.</summary>
    private async Task LoadAsync(int[] masters, TimeSpan age = default, bool hasSameAddresses = true)
    {
        List<(string Stored, string Current)> names = [];
        foreach (var master in masters)
        {
            var info = new ServerInfo(await _rig.Servers[master].AskAsync("INFO server"));
            names.Add((Masters[master].RunId, info.RunId));
        }

        if (hasSameAddresses)
        {
            names.AddRange(Masters.Zip(
                _rig.Servers, static (stored, server) => ($"{stored.Address}=", $"{server.EndPoint}=")));
        }

        foreach (var master in masters)
        {
            var plain = await _rig.PlainAsync(master);
            var ahead = TimeSpan.FromSeconds(_rig.Servers[master].SecondsAhead);
            await StoredKeys.LoadAsync(plain, Release, Masters[master].File, age - ahead);
            await plain.StringSetAsync(Key, names.Aggregate(
                $"{await plain.StringGetAsync(Key)}",
                static (text, name) => text.Replace(name.Stored, name.Current, StringComparison.Ordinal)));
        }
    }
}

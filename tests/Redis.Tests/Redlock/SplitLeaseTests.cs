using LockActors.Actors;
using LockActors.Engine;
using LockActors.Redis.Redlock;
using LockActors.TestKit;
using static LockActors.Redis.VoterStatus;

namespace LockActors.Redis.Tests;

/// <summary>Failed claims have left a shared lease with another id on each master, and a load merges them.</summary>
public sealed class SplitLeaseTests
{
    private const string Key = "k";
    private const string LockName = $"lock:{Key}";

    /// <summary>In milliseconds, like every time in a journal.</summary>
    private const long Ttl = 300_000;
    private const long Hour = 3_600_000;

    private static readonly RedisCommands Commands = new(new());
    private static readonly StoreEffect Placed =
        SharedLeaseWrites.Place(hasPermits: true).WithJournal(version: 1) with { Request = Some.Request(1) };

    private static readonly string JournalName = $"{{{LockName}}}:holders:{Placed.Lease.Reveal()[..16]}";

    /// <summary>The other master has missed a release.</summary>
    [RedisTheory]
    [InlineData(0)]
    [InlineData(1)]
    [InlineData(2)]
    public async Task Load_WhenAMajorityListsTheSameHolders_KeepsThem(int other)
    {
        await using var rig = await QuorumRig.StartAsync();
        var store = await OpenAsync(rig);
        var (first, second) = ((other + 1) % 3, (other + 2) % 3);
        await WriteAsync(rig, other, Holder(1) + Holder(2));
        await WriteAsync(rig, first, Holder(1));
        await WriteAsync(rig, second, Holder(1) + Holder(3, until: 0));

        var journal = await LoadJournalAsync(rig, store, first);

        Assert.Equal("0", journal[^1][4]);
        Assert.Contains(Some.Lease(1).Reveal(), IdsIn(journal, "H"));
        Assert.DoesNotContain(Some.Lease(2).Reveal(), IdsIn(journal, "H"));
        Assert.Equal(new[] { Placed.Lease.Reveal(), IdOn(first), IdOn(second) }.Order(), IdsIn(journal, "E").Order());
    }

    /// <summary>The writers' clocks differ by an hour, and only one journal has the holder's last renewal.</summary>
    [RedisTheory]
    [InlineData(0, 0)]
    [InlineData(0, 1)]
    [InlineData(1, 0)]
    [InlineData(1, 1)]
    public async Task Load_OfAHolderWithDifferentExpiries_KeepsTheLatest(int renewedOn, int clockAheadOn)
    {
        await using var rig = await QuorumRig.StartAsync();
        var store = await OpenAsync(rig);
        await rig.Servers[2].AskAsync($"DEL {LockName}");
        for (var master = 0; master < 2; master++)
        {
            var now = master == clockAheadOn ? Hour : 0;
            await WriteAsync(rig, master, Holder(1, until: now + (master == renewedOn ? 2 * Ttl : Ttl)), at: now);
        }

        var journal = await LoadJournalAsync(rig, store, master: 0);

        var holder = Assert.Single(journal, static line => line[0] == "H");
        Assert.InRange(Parse(holder[6]) - Parse(journal[^1][1]), Ttl + 1, 2 * Ttl);
    }

    /// <summary>The third master has lost the lease, so it cannot show which journal a majority has had.</summary>
    [RedisTheory]
    [InlineData(0, false)]
    [InlineData(1, false)]
    [InlineData(0, true)]
    [InlineData(1, true)]
    public async Task Load_WhenTheJournalsDisagreeOnAHolder_CountsItAsUnknownUntilItExpires(int master, bool isDone)
    {
        await using var rig = await QuorumRig.StartAsync();
        var store = await OpenAsync(rig);
        await rig.Servers[2].AskAsync($"DEL {LockName}");
        var done = isDone ? Holder(2, until: Hour + (Ttl / 4), isDone) : "";
        await WriteAsync(rig, master, Holder(1) + Holder(2, until: Ttl / 2));
        await WriteAsync(rig, 1 - master, Holder(1, until: Hour + Ttl) + done, at: Hour);

        var journal = await LoadJournalAsync(rig, store, master);

        Assert.Equal([Some.Lease(1).Reveal()], IdsIn(journal, "H"));
        var elapsed = Ttl - (long)(await rig.Servers[master].LeftAsync(LockName)).TotalMilliseconds;
        Assert.InRange(Parse(journal[^1][4]), (Ttl / 2) - elapsed - (Ttl / 10), Ttl / 2);
    }

    [RedisTheory]
    [InlineData("unknown holders")]
    [InlineData("another limit")]
    [InlineData("a damaged line")]
    public async Task Load_WithoutAMajorityOfComparableJournals_HasUnknownHoldersForTheWholeLease(string difference)
    {
        await using var rig = await QuorumRig.StartAsync();
        var store = await OpenAsync(rig);
        await rig.Servers[2].AskAsync($"DEL {LockName}");
        await WriteAsync(rig, master: 0, Holder(1));
        await (difference switch
        {
            "unknown holders" => WriteAsync(rig, master: 1, Holder(1), unknownFor: Ttl),
            "another limit" => WriteAsync(rig, master: 1, Holder(1), limit: 3),
            _ => WriteAsync(rig, master: 1, Holder(1) + @"H\n"),
        });

        var commit = (await LoadJournalAsync(rig, store, master: 0))[^1];

        Assert.Equal(commit[2], commit[4]);
    }

    /// <summary>A claim that admits a holder reaches the first master before the read, and the second after it. Its
    /// version is below that of another claim.</summary>
    [RedisTheory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Merge_AfterAHolderHasJoinedSinceTheRead_RemovesNoneOfItsRecords(bool keepsId)
    {
        await using var rig = await QuorumRig.StartAsync();
        var store = await OpenAsync(rig);
        await WriteAsync(rig, master: 0, Holder(1) + Holder(2), version: 3);
        await WriteAsync(rig, master: 1, Holder(1));
        await WriteAsync(rig, master: 2, Holder(1), version: 100);
        var answers = await ReadAsync(store);
        await WriteAsync(rig, master: 1, Holder(1) + Holder(2), version: 3, id: IdOn(keepsId ? 1 : 0));

        await MergeAsync(answers);

        Assert.Contains(Some.Lease(2).Reveal(), await rig.Servers[0].GetAsync(JournalName));
        Assert.Contains(Some.Lease(2).Reveal(), await rig.Servers[1].GetAsync(JournalName));
    }

    /// <summary>The unknown holders of the merge would end before the renewed holder does.</summary>
    [RedisFact]
    public async Task Merge_OfUnknownHoldersAfterARenewalSinceTheRead_KeepsItsRecord()
    {
        await using var rig = await QuorumRig.StartAsync();
        var store = await OpenAsync(rig);
        await rig.Servers[2].AskAsync($"DEL {LockName}");
        await WriteAsync(rig, master: 0, Holder(1), unknownFor: Ttl);
        await WriteAsync(rig, master: 1, Holder(1), unknownFor: Ttl);
        var answers = await ReadAsync(store);
        await WriteAsync(rig, master: 0, Holder(1, until: 2 * Ttl), unknownFor: Ttl, version: 3);

        await MergeAsync(answers);

        Assert.Contains(Some.Lease(1).Reveal(), await rig.Servers[0].GetAsync(JournalName));
    }

    /// <summary>A removal of the id that has the restarted master's vote would leave the other id on a voter, where it
    /// blocks the lock.</summary>
    [RedisTheory]
    [InlineData(0)]
    [InlineData(1)]
    [InlineData(2)]
    public async Task Load_WhenOnlyARestartedMasterCompletesAMajority_GivesTheVotersOneId(int young)
    {
        await using var rig = await QuorumRig.StartAsync();
        var store = await OpenAsync(rig, young);
        var (first, second) = ((young + 1) % 3, (young + 2) % 3);
        await WriteAsync(rig, young, Holder(1), id: IdOn(first));
        await WriteAsync(rig, first, Holder(1));
        await WriteAsync(rig, second, Holder(1));

        var journal = await LoadJournalAsync(rig, store, first);

        Assert.Equal(journal[^1][6], await rig.Servers[second].GetAsync(LockName));
        Assert.Equal("0", journal[^1][4]);
    }

    [RedisTheory]
    [InlineData("DEL lock:k")]
    [InlineData("ACL SETUSER default -evalsha -eval")]
    public async Task Load_WhenOnlyOneVoterShowsTheLease_LeavesItsId(string faultOfTheOtherVoter)
    {
        await using var rig = await QuorumRig.StartAsync();
        var store = await OpenAsync(rig, young: 0);
        await WriteAsync(rig, master: 0, Holder(1), id: IdOn(1));
        await WriteAsync(rig, master: 1, Holder(1));
        await rig.Servers[2].AskAsync(faultOfTheOtherVoter);

        Assert.Equal(IdOn(1), (await store.LoadAsync(Key)).Lease!.Lease.Reveal());
    }

    /// <summary>The last read alone shows one id that may have a majority. Its owner would take that for an unchanged
    /// lease, and report it as lost after its next refusals.</summary>
    [RedisFact]
    public async Task Load_WhoseMasterFailsAfterItHasShownASplit_IsUnanswered()
    {
        await using var rig = await QuorumRig.StartAsync();
        await using var relay = new WithholdingRelay(rig.Servers[1]);
        await OpenAsync(rig);
        await rig.Servers[2].AskAsync($"DEL {LockName}");
        await WriteAsync(rig, master: 0, Holder(1));
        await WriteAsync(rig, master: 1, Holder(1));
        var store = rig.Store(options => QuorumRig.Excluding(options) with
        {
            Masters = [options.Masters[0], $"{relay.EndPoint},{PatientRedis.Words}", options.Masters[2]],
        });
        await store.UntilStatusAsync(Voter, Voter, Voter);
        relay.WithholdFrom(LockName);
        var loading = store.LoadAsync(Key).AsTask();
        await relay.UntilWithheldAsync(LockName);
        relay.DeliverUpTo(LockName);
        await relay.UntilWithheldAsync(LockName);

        await rig.Servers[1].AskAsync("ACL SETUSER default -evalsha -eval");
        relay.Deliver();

        Assert.False((await loading.Soon()).IsKnown);
    }

    /// <summary>No renewal can win or be refused, so nothing else would make the owner load the lease.</summary>
    [RedisFact]
    public async Task Renewal_ThatAFailedClaimAndARestartedMasterLeaveUndecided_GivesTheVotersOneId()
    {
        await using var rig = await QuorumRig.StartAsync();
        var store = await OpenAsync(rig, young: 0);
        await rig.Servers[0].AskAsync($"SET {{{LockName}}}:young {Placed.Lease.Reveal()[..16]}");
        await WriteAsync(rig, master: 1, holders: "");
        var renewal = Placed.WithJournal(version: 2) with { Verb = StoreVerb.Extend };

        Assert.Equal(StoreOutcome.Failed, (await store.ExtendAsync(Key, renewal)).Outcome);

        Assert.Equal(await rig.Servers[1].GetAsync(LockName), await rig.Servers[2].GetAsync(LockName));
        Assert.Equal(StoreOutcome.Refused, (await store.ExtendAsync(Key, renewal)).Outcome);
    }

    private static Task<MasterAnswer[]> ReadAsync(RedlockLeaseStore store) =>
        Task.WhenAll(store.Voters.Select(static async voter => new MasterAnswer(
            voter.Master, (await voter.Master.LoadAsync(Commands.Load(Key), LockRequests.Patience))!.Value)));

    private static Task<bool> MergeAsync(MasterAnswer[] answers)
    {
        var masters = Array.ConvertAll(answers, static answer => answer.Master);
        return new SplitLeaseMerger(masters, Commands, new() { NodeTimeout = LockRequests.Patience })
            .TryMergeAsync(Key, Placed.Lease, answers);
    }

    private static long Parse(string number) => long.Parse(number, provider: null);

    private static IEnumerable<string> IdsIn(string[][] journal, string tag) =>
        journal.Where(line => line[0] == tag).Select(static line => line[1]);

    /// <summary>The id of the claim that has reached a master.</summary>
    private static string IdOn(int master) =>
        Enumerable.Range(0, master + 1).Aggregate(Placed, static (write, _) => SharedLeaseWrites.Claim(write))
            .Lease.Reveal();

    /// <summary>The journal's line for a holder, with the escape sequence of an inline command.</summary>
    private static string Holder(int number, long until = Ttl, bool isDone = false) =>
        $@"H {Some.Lease(number).Reveal()} {Some.Request(number).Value:N}  1 0 {until} {Ttl} {(isDone ? 1 : 0)} a\n";

    /// <summary>Opens a store, and writes the lease to every master.</summary>
    /// <param name="young">A master that then counts as restarted, and has kept the lease.</param>
    private static async Task<RedlockLeaseStore> OpenAsync(RedisRig rig, int? young = null)
    {
        var store = (RedlockLeaseStore)rig.Store(QuorumRig.Excluding);
        await store.UntilStatusAsync(Voter, Voter, Voter);
        foreach (var voter in store.Voters)
        {
            await voter.Master.RunAsync(Commands.Place(Key, Placed), LockRequests.Patience);
        }

        if (young is { } restarted)
        {
            await rig.Servers[restarted].AskAsync($"DEL {QuorumMarker.Key}");
            store = (RedlockLeaseStore)rig.Store(QuorumRig.Excluding);
            await store.UntilStatusAsync([.. Enumerable.Range(0, 3).Select(at => at == young ? Young : Voter)]);
        }

        return store;
    }

    /// <summary>Stores what a claim leaves on one master.</summary>
    private static async Task WriteAsync(
        RedisRig rig,
        int master,
        string holders,
        long at = 0,
        int limit = 2,
        long unknownFor = 0,
        int version = 2,
        string? id = null)
    {
        id ??= IdOn(master);
        var journal = $@"E {Placed.Lease.Reveal()}\n{holders}C1 {at} {Ttl} {limit} {unknownFor} 0 {id} {version}\n";
        await rig.Servers[master].AskAsync($"SET {LockName} {id} PX {Ttl}");
        await rig.Servers[master].AskAsync($"SET {JournalName} \"{journal}\" PX {Ttl}");
    }

    /// <summary>Loads the lock, and returns the fields of each line of its merged journal on one master.</summary>
    private static async Task<string[][]> LoadJournalAsync(RedisRig rig, RedlockLeaseStore store, int master)
    {
        var merged = (await store.LoadAsync(Key)).Lease!.Lease.Reveal();
        Assert.NotEqual(IdOn(master), merged);
        Assert.Equal(merged, await rig.Servers[master].GetAsync(LockName));
        var text = await rig.Servers[master].GetAsync(JournalName);
        return [.. text!.TrimEnd('\n').Split('\n').Select(static line => line.Split(' '))];
    }
}

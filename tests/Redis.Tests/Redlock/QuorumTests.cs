using LockActors.Engine;
using LockActors.Redis.Redlock;
using LockActors.TestKit;
using StackExchange.Redis;

namespace LockActors.Redis.Tests;

/// <summary>The arithmetic of a vote.</summary>
public sealed class QuorumTests
{
    private static readonly MasterReply Yes = new(MasterResultCode.Done);
    private static readonly MasterReply Silent = MasterReply.Unknown;

    [Theory]
    [InlineData(1, 1)]
    [InlineData(2, 2)]
    [InlineData(3, 2)]
    [InlineData(4, 3)]
    [InlineData(5, 3)]
    public void Majority_IsMoreThanHalf(int masters, int majority) =>
        Assert.Equal(majority, new RedlockQuorum(masters).Majority);

    [Fact]
    public void Vote_IsDecidedAsSoonAsItCanBe()
    {
        var won = Vote(5, Yes, Silent, Yes);
        Assert.False(won.IsDecided);
        won.Add(3, Yes);
        Assert.True(won.IsWon);

        var lost = Vote(5, Yes, No(1), Silent);
        Assert.False(lost.IsDecided);
        lost.Add(3, No(1));
        Assert.True(lost.IsLost);
    }

    /// <summary>A contender's lost round raises the counter on a minority, which must not pass for a release.</summary>
    [Fact]
    public void KnownFence_IsWhatAMajorityHasReached()
    {
        Assert.Equal(5, Vote(3, Absent(9), Absent(5), Silent).KnownFence.Value);
        Assert.Equal(9, Vote(3, Absent(9), Absent(9), Absent(5)).KnownFence.Value);
        Assert.Equal(0, Vote(3, Absent(9), Absent(0), Silent).KnownFence.Value);

        static MasterReply Absent(long fence) => new(MasterResultCode.Absent, Fence: new(fence));
    }

    /// <summary>Each master may have kept another of the leases that one silo has cached.</summary>
    [Fact]
    public void Votes_WithTheTagOfACachedLease_NameItsAddressButNoHolder()
    {
        RedisValue[] reply = [(int)MasterResultCode.HeldByOther, 1000, 0, CacheTag.Of(7).Bits];
        var cached = MasterReply.Of(RedisResult.Create(reply), [MasterResultCode.HeldByOther]);

        var split = Vote(3, cached, cached, Yes);

        Assert.Equal((null, 2, CacheTag.Of(7)), (split.Holder, split.UnidentifiedOthers, split.CachedLease));
    }

    [Fact]
    public void Silence_IsNoRefusal()
    {
        Assert.False(Vote(3, Yes, Silent, Silent).IsCertainlyRefused);
        Assert.False(Vote(3, Yes, No(1), Silent).IsCertainlyRefused);
        Assert.True(Vote(3, Silent, No(1), No(1)).IsCertainlyRefused);
        Assert.True(Vote(3, Yes, No(1), new(MasterResultCode.Missing)).IsCertainlyRefused);
        Assert.True(Vote(3, Yes, new(MasterResultCode.NoVote), new(MasterResultCode.NoVote)).IsCertainlyRefused);
    }

    [Fact]
    public void Cleanup_IsNeededWhereNoMasterRefused()
    {
        var vote = Vote(4, Yes, No(1), Silent, new MasterReply(MasterResultCode.Missing));

        Assert.Equal([false, true, false, false], Enumerable.Range(0, 4).Select(vote.HasRefused));
    }

    [Fact]
    public void FreeIn_IsWhenAMajorityCanBeHad()
    {
        Assert.Equal(TimeSpan.FromSeconds(2), Vote(3, No(1), No(2), No(3)).FreeIn());
        Assert.Equal(TimeSpan.FromSeconds(1), Vote(3, Yes, No(1), No(3)).FreeIn());
        Assert.Equal(TimeSpan.Zero, Vote(3, Yes, Yes, No(3)).FreeIn());
        Assert.Equal(TimeSpan.Zero, Vote(3, Silent, Silent, Silent).FreeIn());
    }

    [Fact]
    public void HighestFence_IsOverAllAnswers() => Assert.Equal(
        7,
        Vote(
            3,
            Yes,
            new(MasterResultCode.FenceTooLow, Fence: new(7)),
            new(MasterResultCode.FenceTooLow, Fence: new(5)))
            .HighestFence.Value);

    [Fact]
    public void Validity_IsTheTtlLessTheVoteAndTheDrift() => Assert.Equal(
        TimeSpan.FromMilliseconds(10_000 - 40 - 102),
        RedlockQuorum.Validity(TimeSpan.FromSeconds(10), TimeSpan.FromMilliseconds(40)));

    [Theory]
    [InlineData(50, 30_000, 50)]
    [InlineData(50, 500, 25)]
    [InlineData(50, 50, 5)]
    [InlineData(5, 30_000, 5)]
    public void NodeTimeout_IsAtMostAPartOfTheTtl(int configuredMs, int ttlMs, int timeoutMs) => Assert.Equal(
        TimeSpan.FromMilliseconds(timeoutMs),
        RedlockQuorum.NodeTimeout(TimeSpan.FromMilliseconds(configuredMs), TimeSpan.FromMilliseconds(ttlMs)));

    [Fact]
    public void Judge_OfAMinorityOfAnswers_KnowsNothing() =>
        Assert.False(RedlockReader.Judge([State("a", 5), State("a", 5)], masterCount: 5).IsKnown);

    [Fact]
    public void Judge_OfALeaseOnAMajority_LastsAsLongAsTheMajority()
    {
        var lease = Guid.NewGuid().ToString("N");

        var state = RedlockReader.Judge(
            [State(lease, 9), State(lease, 3), State(lease, 6), State("", 0)], masterCount: 5);

        Assert.Equal(TimeSpan.FromSeconds(3), state.Lease!.Left);
        Assert.Equal(12, state.Fence.Value);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    [InlineData(2)]
    public void Judge_WhereOnlyOneMasterHasTheLastWrite_TakesItsCounterAndItsReentry(int master)
    {
        var earlier = LeaseWrites.Of(1);
        var latest = earlier with { TokenBlock = 5, IsReentered = true };
        var states = Enumerable.Range(0, 3).Select(at => new MasterState(
            earlier.Lease.Reveal(), earlier.Ttl, FenceRecord.Of(at == master ? latest : earlier).ToString()));

        var state = RedlockReader.Judge([.. states], masterCount: 3);

        Assert.Equal((earlier.Token.Value + 4, true), (state.Fence.Value, state.Lease!.IsReentered));
    }

    /// <summary>Only an extension with both passes on every master.</summary>
    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    [InlineData(2)]
    public void Judge_OfAScopeThatWasWrittenTwice_TakesTheHighestTokenAndEpoch(int master)
    {
        var first = LeaseWrites.Of(1) with { ReentrancyScope = Some.Scope("a"), TokenBlock = 2 };
        var second = first with { Token = new(first.Token.Value + 100), TokenBlock = 1 };
        var states = Enumerable.Range(0, 3).Select(at => new MasterState(
            first.Lease.Reveal(), first.Ttl, FenceRecord.Of(at == master ? first : second).ToString()));

        var lease = RedlockReader.Judge([.. states], masterCount: 3).Lease!;

        Assert.Equal((second.Token, first.TokenBlock), (lease.Token, lease.TokenBlock));
    }

    /// <summary>Each letter is a master. It has the read lease (R), its upgrade (W), nothing (-), or only the fence
    /// record of the upgrade (e). A master without a letter is silent.</summary>
    [Theory]
    [InlineData("WR-", 3, "R")]
    [InlineData("RW-", 3, "R")]
    [InlineData("WWR--", 5, "R")]
    [InlineData("RWW", 3, "W")]
    [InlineData("RWW-", 5, "W")]
    [InlineData("WRe", 3, null)]
    [InlineData("W--", 3, null)]
    public void Judge_OfAnUpgrade_RestoresTheReadLeaseOnlyIfTheUpgradeHadNoMajority(
        string masters, int masterCount, string? restored)
    {
        var (read, write) = ("00000001000000020003000000000000", "0000000100000002abcdefabcdefabcd");
        var upgrade = State(write, 9) with { Fence = $"13|13|{write}|{Guid.NewGuid():N}|" };
        var states = masters.Select(master => master switch
        {
            'R' => State(read, 9),
            'W' => upgrade,
            'e' => upgrade with { Held = "" },
            _ => State("", 0),
        });

        var lease = RedlockReader.Judge([.. states], masterCount).Lease;

        Assert.Equal(restored switch { "R" => read, "W" => write, _ => null }, lease?.Lease.Reveal());
    }

    [Fact]
    public void Judge_OfALeaseOnAMinority_IsNoLeaseButItsTokenCounts()
    {
        var lease = Guid.NewGuid().ToString("N");

        var state = RedlockReader.Judge([State(lease, 9), State("", 0), State("other", 1)], masterCount: 3);

        Assert.True(state.IsKnown);
        Assert.Null(state.Lease);
        Assert.Equal(12, state.Fence.Value);
    }

    [Fact]
    public void Judge_OfALeaseThatThoseWhoDidNotAnswerMayHave_RestoresIt()
    {
        var lease = Guid.NewGuid().ToString("N");

        Assert.NotNull(RedlockReader.Judge([State(lease, 9), State("", 0)], masterCount: 3).Lease);
        Assert.NotNull(RedlockReader.Judge([State("x", 9), State(lease, 9), State(lease, 9)], masterCount: 5).Lease);
        Assert.Null(RedlockReader.Judge([State("", 0), State("", 0)], masterCount: 3).Lease);
    }

    [Theory]
    [InlineData("")]
    [InlineData("12")]
    [InlineData("12|12")]
    [InlineData("x|y|z|u|v")]
    [InlineData("12|13|LEASE|REQUEST|")]
    [InlineData("12|0|LEASE|REQUEST|")]
    public void FenceRecord_ThatIsNotOurs_RestoresNothing(string text)
    {
        var lease = Guid.NewGuid().ToString("N");
        text = text.Replace("LEASE", lease, StringComparison.Ordinal)
            .Replace("REQUEST", lease, StringComparison.Ordinal);

        Assert.Null(FenceRecord.LeaseOf(text, lease, TimeSpan.FromSeconds(1)));
        Assert.Equal(text.StartsWith("12", StringComparison.Ordinal) ? 12 : 0, FenceRecord.TokenOf(text).Value);
    }

    [Fact]
    public void FenceRecord_OfTheLongestParts_RestoresThemAll()
    {
        var effect = new StoreEffect
        {
            Lease = LeaseId.New(),
            Token = new FencingToken(FencingToken.Highest),
            TokenBlock = 1,
            Request = RequestId.New(),
            IsReentered = true,
            ReentrancyScope = ReentrancyScope.New(),
            Holder = new string('鍵', HolderName.MaxLength),
        };

        var text = FenceRecord.Of(effect).ToString();
        var lease = FenceRecord.LeaseOf(text, effect.Lease.Reveal(), TimeSpan.FromSeconds(1))!;

        Assert.Equal((effect.Lease, effect.Token, effect.Request), (lease.Lease, lease.Token, lease.Request));
        Assert.Equal((effect.ReentrancyScope, effect.Holder), (lease.ReentrancyScope, lease.Holder));
        Assert.True(lease.IsReentered);
    }

    [Fact]
    public void Options_OutOfRange_AreNamedWithTheirLimit()
    {
        RedisLeaseOptions fine = new() { Masters = ["localhost"] };
        fine.Validate();

        Refused(fine with { Masters = [] }, "Masters");
        Refused(fine with { Masters = null! }, "Masters");
        Refused(fine with { Masters = [""] }, "Masters must begin with HOST:PORT");
        Refused(fine with { Masters = [.. Enumerable.Repeat("x", 16)] }, "15");
        Refused(fine with { Masters = [" "] }, "Masters");
        Refused(fine with { Masters = ["a:1", "b:1", "A:1,password=x"] }, "a:1 twice");
        Refused(fine with { Masters = ["a", "b:1", "a:6379,defaultDatabase=1"] }, "a:6379 twice");
        Refused(fine with { KeyPrefix = "{x}" }, "KeyPrefix");
        Refused(fine with { CommandTimeout = TimeSpan.Zero }, "CommandTimeout");
        Refused(fine with { NodeTimeout = TimeSpan.FromMinutes(1) }, "NodeTimeout");
        Refused(fine with { FenceRetention = TimeSpan.FromMinutes(1) }, "FenceRetention");
        Refused(fine with { Linger = TimeSpan.FromMinutes(1) }, "Linger");
    }

    private static void Refused(RedisLeaseOptions options, string name) =>
        Assert.Contains(name, Assert.Throws<ArgumentException>(options.Validate).Message, StringComparison.Ordinal);

    private static MasterState State(string held, int seconds) => new(
        held, TimeSpan.FromSeconds(seconds), held.Length < 32 ? "" : $"12|12|{held}|{Guid.NewGuid():N}|");

    private static MasterReply No(int seconds) => new(MasterResultCode.HeldByOther, TimeSpan.FromSeconds(seconds));

    private static RedlockQuorum Vote(int masters, params MasterReply[] replies)
    {
        var quorum = new RedlockQuorum(masters);
        for (var i = 0; i < replies.Length; i++)
        {
            quorum.Add(i, replies[i]);
        }

        return quorum;
    }
}

using System.Net;
using LockActors.Actors;
using LockActors.Engine;
using LockActors.Redis.Redlock;
using LockActors.TestKit;
using StackExchange.Redis;

namespace LockActors.Redis.Tests;

/// <summary>The parts of a store that have a deadline and need no server.</summary>
public sealed class TimedStateTests
{
    private static readonly TimeSpan Tick = TimeSpan.FromTicks(1);
    private static readonly TimeSpan Moment = TimeSpan.FromMilliseconds(1);
    private static readonly RedisCommands Commands = new(new());
    private static readonly string[] Addresses = ["a", "b", "c"];

    private readonly SimClock _clock = new();

    /// <summary>The holder may have renewed the lease between the read and the revoke.</summary>
    [Fact]
    public void Revoke_EachTime_IsRememberedForItsTimeLeftAndTheLongestTtl()
    {
        var maxTtl = TimeSpan.FromSeconds(70);
        var revokes = new RecentRevokes(maxTtl, _clock);
        foreach (var left in new[] { TimeSpan.FromSeconds(5), TimeSpan.FromSeconds(12) })
        {
            revokes.Add(Commands.Load(Some.Key), left);

            _clock.Advance(left + maxTtl);
            Assert.Single(revokes.Current());
            _clock.Advance(Tick);
            Assert.Empty(revokes.Current());
        }
    }

    /// <summary>A process without journals has then extended the lease, and may have changed its holders.</summary>
    [Fact]
    public void Journal_ThatItsLeaseOutlastsByMoreThanATenthOfASecond_IsReplaced()
    {
        var lease = Some.Lease(1).Reveal();
        var journals = RedisResult.Create(new RedisValue[] { $"C1 1000 30000 0 0 0 {lease} 4\n", 20_000 });
        var reply = RedisResult.Create([Of(lease), Of(0), Of($"7|7|{lease}|{lease}||holder"), Of(0), journals]);
        var withJournal = LeaseIf(TimeSpan.FromSeconds(20));

        Assert.Equal(withJournal, LeaseIf(TimeSpan.FromSeconds(20.1)));
        Assert.NotEqual(withJournal, LeaseIf(TimeSpan.FromSeconds(20.1) + Tick));

        static RedisResult Of(RedisValue value) => RedisResult.Create(value);

        // Without their times, two results can differ only in their journals.
        RestoredLease LeaseIf(TimeSpan left) =>
            RedlockReader.Judge([MasterState.Of(reply)!.Value with { Left = left }], 1).Lease! with { Left = default };
    }

    [Theory]
    [InlineData(0, false)]
    [InlineData(1, true)]
    public void Master_WhosePlaceAnotherHasHad_HasReturnedOnlyBeyondTheTolerance(long ticks, bool hasReturned)
    {
        var other = TimeSpan.FromSeconds(10);
        var own = other + TimeSpan.FromSeconds(4) + TimeSpan.FromTicks(ticks);
        var survey = SurveyOf([new("a=spare b=b c=c", other), new("a=a b=b c=c", own)]);

        Assert.Equal(hasReturned, survey.HasReturned(0, LineupRecorder.Tolerance));
    }

    [Theory]
    [InlineData(-1, true)]
    [InlineData(0, false)]
    public void Lineup_ThatAMasterLacks_IsPassedOnUntilItsGreatestAge(long ticks, bool isPassedOn)
    {
        var maxAge = TimeSpan.FromSeconds(74);
        var earlier = new MasterRunIds("a=spare b=b c=c", maxAge + TimeSpan.FromTicks(ticks));

        Assert.Equal(isPassedOn, SurveyOf([earlier]).NewsFor(0, maxAge).Contains(earlier));
    }

    [Fact]
    public async Task SplitVote_OverAllItsRounds_BacksOffForTwoSeconds()
    {
        var contention = new RedlockContention(Commands, masterCount: 3, _clock);
        await contention.ResolveAsync(RoundOf(MasterResultCode.FenceTooLow), earlier: null);
        _clock.Advance(1);
        await contention.ResolveAsync(RoundOf(MasterResultCode.FenceTooLow), Resume());
        var attempts = Resume();

        _clock.Advance(TimeSpan.FromSeconds(1) - Tick);
        var early = contention.ResolveAsync(RoundOf(MasterResultCode.HeldByOther), attempts);
        Assert.False(early.IsCompleted);

        _clock.Advance(Tick);
        var late = contention.ResolveAsync(RoundOf(MasterResultCode.HeldByOther), attempts);
        Assert.True(late.IsCompleted);
        Assert.Equal(StoreOutcome.Failed, (await late).Outcome);

        RedlockContention.Attempts? Resume() => contention.Resume(Some.Key, LeaseWrites.Of(1));
    }

    [Fact]
    public void Subscription_ThatKeepsFailing_IsRepeatedAfterPausesThatDoubleUpToTenSeconds()
    {
        var database = Interposed.BeforeAny<IDatabase>(null!, static (_, _) => 0);
        var subscriber = Interposed.BeforeAny<ISubscriber>(null!, static (method, _) => method switch
        {
            nameof(ISubscriber.SubscribeAsync) => Task.FromException(new IOException("refused")),
            nameof(ISubscriber.SubscribedEndpoint) => new IPEndPoint(IPAddress.Loopback, 0),
            _ => Task.CompletedTask,
        });
        var connection = Interposed.BeforeAny<IConnectionMultiplexer>(
            null!, (method, _) => method == nameof(IConnectionMultiplexer.GetDatabase) ? database : subscriber);
        var listener = new ChannelListener("name", static (_, _) => { }, _clock);

        var last = listener.Listen(connection);
        for (var round = 0; round < 13; round++)
        {
            _clock.Advance(TimeSpan.FromMilliseconds(Math.Min(5 << round, 10_240)) - Tick);
            Assert.Same(last, listener.Listen(connection));
            _clock.Advance(Tick);
            Assert.NotSame(last, last = listener.Listen(connection));
        }
    }

    [Fact]
    public void Reacquire_InALoop_ChecksForOtherWaitersEveryTenMilliseconds()
    {
        var queue = new SharedWaitQueue("lock:", database: 0, _clock);
        Assert.True(queue.IsCheckDue("k", _clock.Now));

        AssertRepeatsEvery(TimeSpan.FromMilliseconds(10), () => queue.IsCheckDue("k", _clock.Now));
    }

    [Fact]
    public void Causes_BeyondTheFirstFour_AreLoggedOnceAMinute()
    {
        var (logged, causes) = (new LoggedCauses(), 0);
        Assert.All("abcd", cause => Assert.True(logged.TryAdd($"{cause}", _clock.Now)));

        AssertRepeatsEvery(TimeSpan.FromMinutes(1), () => logged.TryAdd($"cause {++causes}", _clock.Now));
    }

    [Fact]
    public async Task Drain_OfACallThatHangs_EndsAtItsTimeoutEachTime()
    {
        var calls = new InFlightCounter();
        calls.Begin();
        foreach (var timeout in new[] { TimeSpan.FromSeconds(3), TimeSpan.FromSeconds(5) })
        {
            var draining = calls.IdleAsync(timeout, _clock);

            _clock.Advance(timeout - Moment);
            Assert.False(draining.IsCompleted);
            _clock.Advance(Moment);
            Assert.False(await draining.Soon());
        }
    }

    [Theory]
    [InlineData(499, 1_547)]
    [InlineData(500, 1_550)]
    [InlineData(501, 1_550)]
    public void RoundTrip_OfMoreThanHalfASecond_ExtendsAVoteNoFurther(int roundTrip, int timeout)
    {
        var estimate = new RoundTripEstimate();
        estimate.Add(_clock.Now, _clock.Now + TimeSpan.FromMilliseconds(roundTrip));

        Assert.Equal(TimeSpan.FromMilliseconds(timeout), estimate.Extend(RedisLeaseOptions.DefaultNodeTimeout));
    }

    /// <summary>Each master's run id is its address, and only the second has recorded lineups.</summary>
    private static LineupSurvey SurveyOf(MasterRunIds[] recorded) =>
        new(Addresses, [new("a", []), new("b", recorded), new("c", [])], TimeSpan.Zero);

    private static FailedRound RoundOf(MasterResultCode onlyReply)
    {
        var quorum = new RedlockQuorum(3);
        quorum.Add(0, new(onlyReply));
        return new(Some.Key, LeaseWrites.Of(1), quorum, []) { Duration = TimeSpan.Zero, Timeout = Moment };
    }

    private void AssertRepeatsEvery(TimeSpan period, Func<bool> isDue)
    {
        for (var round = 0; round < 2; round++)
        {
            _clock.Advance(period - Tick);
            Assert.False(isDue());
            _clock.Advance(Tick);
            Assert.True(isDue());
        }
    }
}

using LockActors.Client.Orleans;
using LockActors.TestKit;

namespace LockActors.Grains.Tests;

/// <summary>What keeps a detour from adding to the load of a busy cluster.</summary>
public sealed class RouterPartsTests
{
    private readonly SimClock _clock = new();

    [Theory]
    [InlineData(1.1, 0.5, true)]
    [InlineData(0.9, 0.5, false)] // A slow store explains that answer.
    [InlineData(1.1, 0.7, false)] // It came before the silence.
    public void Detours_WhileOldCallsAreAnswered_AreSuspended(double took, double ago, bool areSuspended)
    {
        var answers = new LateAnswers(_clock);
        AnswerAfter(answers, took);

        _clock.Advance(ago);

        answers.OnSurveyed(isSilent: true);
        Assert.Equal(areSuspended, answers.SuspendDetours);
    }

    [Fact]
    public void Silence_ThatLasts_EndsTheSuspension()
    {
        var answers = new LateAnswers(_clock);
        List<bool> suspensions = [];

        foreach (var isSilent in new[] { true, true, true, false, true })
        {
            AnswerAfter(answers, 2);
            answers.OnSurveyed(isSilent);
            suspensions.Add(answers.SuspendDetours);
        }

        Assert.Equal([true, true, false, false, true], suspensions);
    }

    [Fact]
    public void Suspension_InALongSilence_BeginsWithItsFirstLateAnswer()
    {
        var answers = new LateAnswers(_clock);
        answers.OnSurveyed(isSilent: true);

        AnswerAfter(answers, 5);

        Assert.True(answers.SuspendDetours);
    }

    [Fact]
    public void Turn_ThatIsGivenUpBeforeItBegins_MakesNoRoom()
    {
        var turns = new RepeatTurns();
        var all = Enumerable.Range(0, RepeatTurns.AtOnce + 2).Select(_ => turns.Request()).ToList();

        all[^1].Dispose();

        Assert.False(all[^2].Begins.IsCompleted);
    }

    [Fact]
    public void Turn_ThatIsGivenUp_PassesToTheNextThatStillWaits()
    {
        var turns = new RepeatTurns();
        var running = Enumerable.Range(0, RepeatTurns.AtOnce).Select(_ => turns.Request()).ToList();
        var (answered, next, last) = (turns.Request(), turns.Request(), turns.Request());
        answered.Dispose();
        Assert.False(next.Begins.IsCompleted);

        running[0].Dispose();

        Assert.Equal((true, false), (next.Begins.IsCompletedSuccessfully, last.Begins.IsCompleted));
    }

    [Fact]
    public async Task Keys_ThatAreLocatedTogether_ShareOneCall()
    {
        var calls = 0;
        var locations = new KeyLocations(
            keys =>
            {
                calls++;
                return Task.FromResult(Array.ConvertAll(keys, SiloOf));
            },
            _clock);

        var silos = Task.WhenAll(locations.OfAsync("1"), locations.OfAsync("2"), locations.OfAsync("1"));
        _clock.Advance(1);

        Assert.Equal([SiloOf("1"), SiloOf("2"), SiloOf("1")], await silos.Soon());
        Assert.Equal(1, calls);
    }

    /// <summary>The survey that clears the cache may be unanswered too, for up to 8 s.</summary>
    [Fact]
    public async Task Lookup_ThatIsNotAnswered_IsSharedOnlyUntilItIsOverdue()
    {
        var calls = 0;
        var locations = new KeyLocations(
            keys => ++calls == 1
                ? new TaskCompletionSource<SiloAddress[]>().Task
                : Task.FromResult(Array.ConvertAll(keys, SiloOf)),
            _clock);
        var lost = locations.OfAsync("1");
        _clock.Advance(0.399);
        await Poll.UntilAsync(() => Volatile.Read(ref calls) == 1, "the first call", StandbyRig.Patience);
        Assert.Same(lost, locations.OfAsync("1"));
        _clock.Advance(0.001);

        var next = locations.OfAsync("1");
        _clock.Advance(1);

        Assert.NotSame(lost, next);
        Assert.Equal(SiloOf("1"), await next.Soon());
        Assert.Same(next, locations.OfAsync("1"));
    }

    [Fact]
    public void Id_BesideAGrain_IsInItsBucket()
    {
        var grain = GrainId.Create("lock", "k");

        var found = new GatewayBuckets(Count: 64)
            .FindIdOnSameGateway(grain, static number => GrainId.Create("a", $"{number}"));

        Assert.Equal(grain.GetHashCode() & 63, found.GetHashCode() & 63);
    }

    [Fact]
    public void Search_ForABucketThatNoIdHas_Ends()
    {
        var only = GrainId.Create("a", "0");
        var grain = Enumerable.Range(0, 64).Select(static number => GrainId.Create("lock", $"{number}"))
            .First(id => ((id.GetHashCode() ^ only.GetHashCode()) & 1) == 1);

        Assert.Equal(only, new GatewayBuckets(Count: 2).FindIdOnSameGateway(grain, _ => only));
    }

    private static SiloAddress SiloOf(string key) => SiloAddress.FromParsableString($"127.0.0.1:{key}@1");

    private void AnswerAfter(LateAnswers answers, double seconds)
    {
        var sent = _clock.Monotonic();
        _clock.Advance(seconds);
        answers.Add(sent);
    }
}

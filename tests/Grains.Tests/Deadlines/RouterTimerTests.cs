using System.Collections.Concurrent;
using LockActors.Client.Orleans;
using LockActors.TestKit;
using Microsoft.Extensions.DependencyInjection;
using NSubstitute;
using static LockActors.Grains.Tests.FakeRoutes;

namespace LockActors.Grains.Tests;

/// <summary>The timers of a caller's surveys and repeated calls, each over two rounds.</summary>
public sealed class RouterTimerTests
{
    private readonly RouterRig _rig = new();

    private SimClock Clock => _rig.Clock;

    private FakeRoutes Routes => _rig.Routes;

    [Theory]
    [InlineData(3_999, 3)]
    [InlineData(4_000, 2)]
    public async Task RepeatedCall_ThatIsOverdueAgain_IsRepeatedForAnotherFourSeconds(int milliseconds, int attempts)
    {
        Routes.IsEntry = true;
        var sent = new ConcurrentQueue<TaskCompletionSource<int>>();
        var call = _rig.Router.CallAsync(_ =>
        {
            var answer = new TaskCompletionSource<int>();
            sent.Enqueue(answer);
            return answer.Task;
        }).AsTask();
        _ = _rig.Router.SurveyAsync();
        await UntilAsync(() => _rig.IsSurveying);
        await _rig.AnswerSurveyAsync(OneSilent);

        // The detour exists already, so the first repetition needs no survey and no other thread.
        Clock.Advance(2 * LockRequest.OverdueAfter);
        Assert.Equal(2, sent.Count);
        var foundAt = Clock.Now + TimeSpan.FromMilliseconds(milliseconds);
        await _rig.UntilSurveyingAsync();
        Clock.Pause(foundAt - Clock.Now);
        await _rig.AnswerSurveyAsync(TwoSilent);

        await UntilAsync(() => sent.Count >= attempts);
        sent.Last().SetResult(sent.Count);
        Assert.Equal(attempts, await call.Soon());
    }

    [Fact]
    public async Task Survey_DuringADetour_FollowsEachOneAfter400Milliseconds()
    {
        var surveys = 0;
        Routes.IsEntry = true;
        Routes.OnSurvey = () =>
        {
            Interlocked.Increment(ref surveys);
            return Task.FromResult(OneSilent);
        };
        await _rig.Router.SurveyAsync().Soon();

        await Clock.AssertEndsAfterAsync(0.4, () => Volatile.Read(ref surveys) > 1);
        await Clock.AssertEndsAfterAsync(0.4, () => Volatile.Read(ref surveys) > 2);
    }

    [Fact]
    public async Task Survey_EachTimeTheCurrentRouteHangs_TriesOthersAfter400Milliseconds()
    {
        Routes.OnSurvey = static () => Task.FromResult(OneSilent);
        var survey = new SilenceSurvey(Routes, Clock);
        var detour = await survey.RunAsync(null).Soon();

        await AssertPingsFurtherRoutesAsync(survey, detour, firstPings: 1, seconds: 0.4);
    }

    [Fact]
    public async Task Survey_EachTimeTheFirstRoutesHang_TriesTheRestAfter100Milliseconds()
    {
        Routes.OnSurvey = static () => Task.FromResult(Healthy);

        await AssertPingsFurtherRoutesAsync(new(Routes, Clock), current: null, firstPings: 3, seconds: 0.1);
    }

    [Fact]
    public async Task Keys_OfEachLookup_AreCollectedForTwoMilliseconds()
    {
        var locations = new KeyLocations(static _ => Task.FromResult(Silos), Clock);
        foreach (var key in new LockKey[] { "a", "b" })
        {
            var lookup = locations.OfAsync(key);

            await Clock.AssertEndsAfterAsync(0.002, () => lookup.IsCompletedSuccessfully);
        }
    }

    [Fact]
    public async Task Call_EachTimeItsGrainStaysBusy_IsSentFromOutsideAfter250Milliseconds()
    {
        using var services = new ServiceCollection().AddSingleton(new SystemClock(Clock)).BuildServiceProvider();
        var grain = Substitute.For<IGrainContext>();
        grain.GrainId.Returns(GrainId.Create("caller", "busy"));
        grain.ActivationServices.Returns(services);
        for (var round = 0; round < 2; round++)
        {
            var call = new CallingGrain(grain).SendAsync(static () => Task.FromResult(true));

            await Clock.AssertEndsAfterAsync(0.25, () => call.IsCompletedSuccessfully);
        }
    }

    private static Task UntilAsync(Func<bool> condition) =>
        Poll.UntilAsync(condition, "the router's next step", TimeSpan.FromMinutes(1));

    private async Task AssertPingsFurtherRoutesAsync(
        SilenceSurvey survey, Detour? current, int firstPings, double seconds)
    {
        for (var round = 0; round < 2; round++)
        {
            var answer = new TaskCompletionSource<bool>();
            Routes.OnPing = _ => answer.Task;
            Routes.Pings.Clear();
            var running = survey.RunAsync(current);

            await Clock.AssertEndsAfterAsync(seconds, () => Routes.Pings.Count > firstPings);

            answer.SetResult(true);
            current = await running.Soon();
        }
    }
}

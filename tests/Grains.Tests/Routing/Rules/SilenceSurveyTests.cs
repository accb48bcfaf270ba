using LockActors.Client.Orleans;
using LockActors.Contracts;
using LockActors.TestKit;
using static LockActors.Grains.Tests.FakeRoutes;

namespace LockActors.Grains.Tests;

/// <summary>Which route and which detour a survey chooses, and how long it takes.</summary>
public sealed class SilenceSurveyTests
{
    private readonly SimClock _clock = new();
    private readonly FakeRoutes _routes = new();
    private readonly SilenceSurvey _survey;
    private int _tookMs;

    public SilenceSurveyTests() => _survey = new(_routes, _clock);

    [Theory]
    [InlineData(0, 1, 1, 600)]
    [InlineData(15, 1, 0, 600)]
    [InlineData(0, 15, 15, 700)]
    public async Task Survey_WithSomeSilentGateways_ChoosesAnother(int first, int count, int chosen, int tookMs)
    {
        Silence(route => route >= first && route < first + count);

        var detour = await RunAsync();

        Assert.Equal((chosen, false, tookMs), (NumberOf(detour!.Route), detour.Cluster.UsesStandbys, _tookMs));
    }

    [Fact]
    public async Task Survey_WithASilentWayThatEveryRouteMisses_StartsADetour()
    {
        _routes.FurtherPings = [static () => Task.CompletedTask, FakePeer.Unreachable];

        Assert.NotNull(await RunAsync());
    }

    [Fact]
    public async Task Survey_WithASlowGateway_StartsNoDetourAndLengthensTheInterval()
    {
        Delay(route: 1, milliseconds: 300);

        Assert.Null(await RunAsync());
        Assert.Null(await RunAsync());

        Assert.Equal(TimeSpan.FromMilliseconds(700), _survey.Interval);
    }

    /// <summary>After a rollback, each ping that a gateway cannot read delays the client's other calls.</summary>
    [Fact]
    public async Task Survey_WhoseRoutesAnswerLate_PingsEachOfThemOnce()
    {
        _routes.OnPing = async route =>
        {
            await Task.Delay(TimeSpan.FromMilliseconds(route % 2 * 300), _clock).ConfigureAwait(false);
            return route % 2 == 0 ? true : throw new TypeLoadException();
        };

        Assert.Null(await RunAsync());

        Assert.Equal([1, 3, 5, 7, 9, 11, 13, 15], _routes.Pings.Where(static route => route % 2 == 1));
    }

    [Fact]
    public async Task Survey_WhoseEntryMayNotServeButRelays_PingsEveryRoute()
    {
        _routes.OnPing = static _ => Task.FromResult(false);

        await RunAsync();

        Assert.Equal(Enumerable.Range(0, 16), _routes.Pings);
        Assert.DoesNotContain(_survey.RandomRoutes, static route => ((FakePeer)route.Entry).WasToldOfSilence);
    }

    [Fact]
    public async Task Survey_InASiloWithLockGrains_PingsNoRoute()
    {
        _routes.IsEntry = true;
        Find(OneSilent);

        Assert.NotNull(await RunAsync());

        Assert.Empty(_routes.Pings);
    }

    [Fact]
    public async Task Detour_AroundTwoGateways_LastsUntilBothAnswer()
    {
        TaskCompletionSource<bool>[] pings = [new(), new()];
        _routes.OnPing = route => route < 2 ? pings[route].Task : Task.FromResult(true);
        var detour = await RunAsync();
        Assert.NotNull(detour);
        Assert.Same(detour, await RunAsync(detour));

        await Task.Run(() => pings[0].SetResult(true));
        Assert.Same(detour, await RunAsync(detour));

        await Task.Run(() => pings[1].SetResult(true));
        Assert.Null(await RunAsync(detour));
    }

    [Fact]
    public async Task Detour_WhenASecondSiloFallsSilent_IsReplaced()
    {
        var first = await BeginDetourAsync();
        Assert.Same(first, await RunAsync(first));
        Assert.Equal(17, _routes.Pings.Count);

        Find(TwoSilent);

        Assert.Equal(TwoSilent, (await RunAsync(first))!.Cluster);
    }

    [Fact]
    public async Task Detour_WhoseOwnRouteFallsSilent_TakesAnother()
    {
        var first = await BeginDetourAsync();

        Silence(static route => route == 0);

        Assert.Equal((1, 1000), (NumberOf((await RunAsync(first))!.Route), _tookMs));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Detour_WhoseOwnRouteIsSlow_Stays(bool isEntry)
    {
        _routes.IsEntry = isEntry;
        var first = await BeginDetourAsync();
        _clock.Advance(5);

        Delay(route: 0, milliseconds: 500);

        Assert.Same(first, await RunAsync(first));
        Assert.Equal(isEntry ? 400 : 900, _tookMs);
    }

    [Fact]
    public async Task Detour_ThatHasBegun_OutlastsLateAnswers()
    {
        var first = await BeginDetourAsync();

        AnswerLate();

        Assert.Same(first, await RunAsync(first));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Detour_WhileLateAnswersArrive_BeginsThreeSecondsIntoTheSilence(bool hadStandbys)
    {
        Find(hadStandbys ? OneSilent : WithoutStandbys);
        AnswerLate();
        Assert.Null(await RunAsync());
        Find(OneSilent);

        _clock.Advance(TimeSpan.FromMilliseconds(2999));
        AnswerLate();
        Assert.Null(await RunAsync());

        _clock.Advance(TimeSpan.FromMilliseconds(1));
        Assert.NotNull(await RunAsync());
    }

    [Fact]
    public async Task Survey_ThatTimesOut_KeepsTheDetourAndGetsMoreTimeUntilOneEnds()
    {
        var detour = await BeginDetourAsync();
        List<int> times = [];

        foreach (var hangs in new[] { true, true, false, true })
        {
            var answer = hangs ? new TaskCompletionSource<ClusterSurvey>().Task : Task.FromResult(OneSilent);
            _routes.OnSurvey = () => answer;
            Assert.Same(detour, await RunAsync(detour));
            times.Add(_tookMs);
        }

        Assert.Equal([2400, 8000, 0, 2400], times);
    }

    [Fact]
    public async Task Survey_ThatIsAnsweredAfterItsTimeout_ChangesNothing()
    {
        var late = new TaskCompletionSource<ClusterSurvey>();
        _routes.OnSurvey = () => late.Task;
        await RunAsync();
        Find(Healthy);
        await RunAsync();
        _survey.AddOverdueGrain(new Target(default, "overdue", null));

        await Task.Run(() => late.SetResult(WithoutStandbys));

        Assert.Null(_survey.Blocked);
        await RunAsync();
        Assert.Single(_routes.Suspects);
    }

    [Fact]
    public async Task Survey_WhoseEntryFails_KeepsTheDetourUnlessTheNextEntryFailsToo()
    {
        var detour = await BeginDetourAsync();
        List<bool> keeps = [];

        foreach (var fails in new[] { true, false, true, true })
        {
            _routes.OnSurvey = () => fails ? throw new SiloUnavailableException() : Task.FromResult(OneSilent);
            keeps.Add(await RunAsync(detour) == detour);
        }

        Assert.Equal([true, true, true, false], keeps);
        Assert.True(_survey.BacksOff);
    }

    [Fact]
    public async Task Survey_ThatNoGatewayAnswers_BacksOffTwiceAsLongUntilOneSucceeds()
    {
        foreach (var seconds in new[] { 0.5, 1, 2, 4, 8, 16, 16, 0, 0.5 })
        {
            _routes.OnPing = _ => seconds > 0 ? FakePeer.Unreachable() : Task.FromResult(true);
            Assert.Null(await RunAsync());
            if (seconds > 0)
            {
                _clock.Advance(TimeSpan.FromSeconds(seconds) - TimeSpan.FromTicks(1));
                Assert.True(_survey.BacksOff);
                _clock.Advance(TimeSpan.FromTicks(1));
            }

            Assert.False(_survey.BacksOff);
        }
    }

    [Fact]
    public async Task Blockage_BesideASilentGateway_StartsNoDetourAndStaysAfterThreeSeconds()
    {
        Find(WithoutStandbys);
        Silence(static route => route == 1);
        Assert.Null(await RunAsync());
        Silence(static _ => false);

        _clock.Advance(TimeSpan.FromMilliseconds(2999));
        await RunAsync();
        Assert.Equal((WithoutStandbys, false), (_survey.Blocked?.Cluster, _survey.StaysBlocked));

        _clock.Advance(TimeSpan.FromMilliseconds(1));
        Assert.True(_survey.StaysBlocked);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Blockage_WhenTheSiloAnswersOrTheSurveyIsRejected_Ends(bool answers)
    {
        Find(WithoutStandbys);
        await RunAsync();
        _routes.OnSurvey = () => answers ? Task.FromResult(Healthy) : throw new UnauthorizedAccessException();

        await RunAsync();

        Assert.Null(_survey.Blocked);
    }

    [Fact]
    public async Task Suspects_OfOneSurvey_AreTheFirstFourGrains()
    {
        int[] numbers = [0, 1, 0, 2, 3, 4];
        Array.ForEach(numbers, number => _survey.AddOverdueGrain(new Target(default, $"{number}", null)));

        await RunAsync();
        Assert.Equal(["0", "1", "2", "3"], _routes.Suspects.Cast<Target>().Select(static grain => grain.Key));

        await RunAsync();
        Assert.Empty(_routes.Suspects);
    }

    [Fact]
    public void Routes_AfterFiveSeconds_AreReplaced()
    {
        var first = _survey.RandomRoutes;
        _clock.Advance(TimeSpan.FromMilliseconds(4999));
        Assert.Same(first, _survey.RandomRoutes);

        _clock.Advance(TimeSpan.FromMilliseconds(1));

        Assert.NotSame(first, _survey.RandomRoutes);
    }

    private void Find(ClusterSurvey found) => _routes.OnSurvey = () => Task.FromResult(found);

    private void Silence(Func<int, bool> isSilent) =>
        _routes.OnPing = route => isSilent(route) ? new TaskCompletionSource<bool>().Task : Task.FromResult(true);

    private void Delay(int route, int milliseconds) => _routes.OnPing = async number =>
    {
        await Task.Delay(TimeSpan.FromMilliseconds(number == route ? milliseconds : 0), _clock).ConfigureAwait(false);
        return true;
    };

    private void AnswerLate() => _survey.LateAnswers.Add(_clock.Now - TimeSpan.FromSeconds(2));

    private async Task<Detour> BeginDetourAsync()
    {
        Find(OneSilent);
        return Assert.IsType<Detour>(await RunAsync());
    }

    /// <summary>Without a synchronization context, a survey continues on the thread that fires its timers.</summary>
    private Task<Detour?> RunAsync(Detour? current = null) => Task.Run(() =>
    {
        var survey = _survey.RunAsync(current);
        for (_tookMs = 0; !survey.IsCompleted; _tookMs += 100)
        {
            Assert.InRange(_tookMs, 0, 10_000);
            _clock.Advance(TimeSpan.FromMilliseconds(100));
        }

        return survey;
    });
}

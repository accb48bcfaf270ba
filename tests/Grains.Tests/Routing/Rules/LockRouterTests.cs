using LockActors.Client.Orleans;
using LockActors.Contracts;
using LockActors.TestKit;
using static LockActors.Grains.Tests.FakeRoutes;
using static LockActors.Grains.Tests.RouterRig;

namespace LockActors.Grains.Tests;

/// <summary>When the router surveys the cluster, and which calls it repeats.</summary>
public sealed class LockRouterTests
{
    private const string Answer = "answer";

    private static readonly RenewResult Renewed = new() { Outcome = RenewOutcome.Renewed };
    private static readonly RenewResult NotRenewed = new() { Outcome = RenewOutcome.Unavailable };
    private static readonly AcquireResult NotAcquired = new() { Outcome = LockOutcome.Unavailable, Message = "why" };
    private static readonly ReleaseResult Unwritten = new() { Outcome = ReleaseOutcome.Released, AwaitsStore = true };

    private static readonly Dictionary<string, object> Results = new()
    {
        ["failed acquire"] = NotAcquired,
        ["failed renewal"] = NotRenewed,
        ["unwritten release"] = Unwritten,
        ["batch with one failure"] = new[] { Renewed, NotRenewed, Renewed },
        ["waiter at a failing store"] =
            new AcquireResult { Outcome = LockOutcome.Queued, Details = new() { IsStoreFailing = true } },
        ["failed revoke"] = RevokeOutcome.Unavailable,
        ["revoke"] = RevokeOutcome.Revoked,
        ["busy lock"] = new AcquireResult { Outcome = LockOutcome.Busy },
        ["invalid acquire"] = NotAcquired with { Field = "ttl" },
        ["overloaded lock"] = NotAcquired with { Details = new() { IsOverloaded = true } },
        ["filtered renewal"] = NotRenewed with { WasFiltered = true },
        ["release"] = Unwritten with { AwaitsStore = false },
        ["batch"] = new[] { Renewed, Renewed },
    };

    private readonly RouterRig _rig = new();

    private LockRouter Router => _rig.Router;

    [Fact]
    public async Task Call_ThatIsAnsweredInTime_StartsNoSurvey()
    {
        var call = _rig.CallAsync();
        var sent = await _rig.NextSentAsync();
        _rig.Clock.Advance(0.399);

        await AnswerAsync(call, sent);

        Assert.Equal(RouterRig.Grain, sent.Target);
        await _rig.AssertNoSurveyAsync();
    }

    [Fact]
    public async Task Call_ThatIsOverdueInAHealthyCluster_KeepsSurveyingAndIsNotRepeated()
    {
        var (call, sent) = await _rig.CallUntilOverdueAsync();

        await _rig.AnswerSurveyAsync(Healthy);
        await _rig.AnswerSurveyAsync(Healthy);

        await AnswerAsync(call, sent);
        Assert.Equal([RouterRig.Grain], _rig.Routes.Suspects);
        Assert.Empty(_rig.Log.All);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(3.999)]
    public async Task Call_ToASilentSilo_IsRepeatedAtItsStandby(double surveySeconds)
    {
        var (call, _) = await _rig.CallUntilOverdueAsync();
        _rig.Clock.Pause(TimeSpan.FromSeconds(surveySeconds));

        await _rig.AnswerSurveyAsync(OneSilent);

        var repeat = await _rig.NextSentAsync();
        await AnswerAsync(call, repeat);
        Assert.Equal(StandbyOn(1), repeat.Target);
        Assert.False(Assert.Single(_rig.Repeated).IsCompleted);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Call_WhoseStandbyHangsToo_IsRepeatedAtTheNextStandby(bool beginsOnDetour)
    {
        if (beginsOnDetour)
        {
            await _rig.SurveyAsync(OneSilent);
        }

        var call = _rig.CallAsync();
        if (!beginsOnDetour)
        {
            await _rig.NextSentAsync();
            await _rig.AnswerSurveyAsync(OneSilent);
        }

        Assert.Equal(StandbyOn(1), (await _rig.NextSentAsync()).Target);
        _rig.Routes.StandbyOf = static _ => Silos[2];

        await _rig.AnswerSurveyAsync(TwoSilent);

        var repeat = await _rig.NextSentAsync(afterOverdue: true);
        await AnswerAsync(call, repeat);
        Assert.Equal(StandbyOn(2), repeat.Target);
    }

    [Fact]
    public async Task Call_ThatIsOverdueOnAnUnchangedDetour_IsNotRepeated()
    {
        await _rig.SurveyAsync(OneSilent);
        var (call, sent) = await _rig.CallUntilOverdueAsync();

        await _rig.AnswerSurveyAsync(OneSilent);
        await _rig.AnswerSurveyAsync(OneSilent);

        await AnswerAsync(call, sent);
        Assert.Empty(_rig.Repeated);
    }

    [Theory]
    [InlineData(false, 0)]
    [InlineData(true, 4)]
    public async Task Call_ThatMustNotRunTwiceOrIsTooOld_WaitsForItsGrain(bool mayRunTwice, double surveySeconds)
    {
        var (call, sent) = await _rig.CallUntilOverdueAsync(mayRunTwice);
        _rig.Clock.Pause(TimeSpan.FromSeconds(surveySeconds));

        await _rig.AnswerSurveyAsync(OneSilent);

        await AnswerAsync(call, sent);
        Assert.Empty(_rig.Repeated);
    }

    [Fact]
    public async Task Call_ThatIsTooOld_RequestsNoFurtherSurvey()
    {
        await _rig.CallUntilOverdueAsync();
        _rig.Clock.Pause(TimeSpan.FromSeconds(4));

        await _rig.AnswerSurveyAsync(Healthy);

        await _rig.AssertNoSurveyAsync();
    }

    [Fact]
    public async Task Call_ThatFailsAtASilentSilo_IsRepeatedAtItsStandby()
    {
        var call = Router.CallAsync(
            static detour => detour is null ? FakePeer.Unreachable() : Task.FromResult(true)).AsTask();

        await _rig.AnswerSurveyAsync(OneSilent);

        Assert.True(await call.Soon());
    }

    [Fact]
    public async Task Call_ThatFailsInAHealthyCluster_ThrowsAfterOneSurvey()
    {
        var call = Router.CallAsync(static _ => FakePeer.Unreachable()).AsTask();

        await _rig.AnswerSurveyAsync(Healthy);

        await Assert.ThrowsAsync<SiloUnavailableException>(call.Soon);
        Assert.Empty(_rig.Routes.Suspects);
    }

    [Fact]
    public async Task Call_ThatAFilterRejects_ThrowsWithoutASurvey()
    {
        var call = Router.CallAsync(static _ => Task.FromException<bool>(new UnauthorizedAccessException()));

        await Assert.ThrowsAsync<UnauthorizedAccessException>(() => call.Soon());

        await _rig.AssertNoSurveyAsync();
    }

    [Fact]
    public async Task Call_WithoutRoutes_StartsNoSurvey()
    {
        _rig.Routes.AreAvailable = false;

        await Assert.ThrowsAsync<SiloUnavailableException>(
            () => Router.CallAsync(static _ => FakePeer.Unreachable()).Soon());

        await _rig.AssertNoSurveyAsync();
    }

    [Fact]
    public async Task Call_ThatIsOverdueDuringAColdStart_StartsASurveyOnlyAfterIt()
    {
        _rig.IsCompiling = true;

        _ = _rig.CallAsync();

        await _rig.AssertNoSurveyAsync();
        _rig.IsCompiling = false;
        await _rig.UntilSurveyingAsync();
    }

    [Theory]
    [InlineData(true, true, 4)]
    [InlineData(false, true, 1)]
    [InlineData(true, false, 1)]
    public async Task Call_ThatEveryGatewaySheds_TriesAtMostThreeMore(bool avoidsShedding, bool relays, int attempts)
    {
        _rig.Routes.AreAvailable = relays;
        var call = _rig.CallAsync(avoidsShedding: avoidsShedding);

        for (var attempt = 0; attempt < attempts; attempt++)
        {
            (await _rig.NextSentAsync()).Answer.SetException(new GatewayTooBusyException());
        }

        await Assert.ThrowsAsync<GatewayTooBusyException>(call.Soon);
        Assert.Equal(0, _rig.Unread);
    }

    [Fact]
    public async Task Call_ThatIsShedOnADetour_StillAvoidsTheSilentSilo()
    {
        await _rig.SurveyAsync(OneSilent);
        List<Detour?> ways = [];

        await Router.CallAsync(detour =>
        {
            ways.Add(detour);
            return ways.Count == 1 ? Task.FromException<bool>(new GatewayTooBusyException()) : Task.FromResult(true);
        }).Soon();

        Assert.Equal([OneSilent, OneSilent], ways.Select(static way => way?.Cluster));
    }

    [Fact]
    public async Task Call_ThatIsShedAndThenMeetsASilentSilo_IsRepeatedAtItsStandby()
    {
        var call = _rig.CallAsync();
        (await _rig.NextSentAsync()).Answer.SetException(new GatewayTooBusyException());
        Assert.Equal(LockGrainTypes.LockType, (await _rig.NextSentAsync()).Target.Type);
        await YieldAsync();
        Assert.False(_rig.IsSurveying);

        await _rig.AnswerSurveyAsync(OneSilent);

        await AnswerAsync(call, await _rig.NextSentAsync());
    }

    [Theory]
    [InlineData("failed acquire", true)]
    [InlineData("failed renewal", true)]
    [InlineData("unwritten release", true)]
    [InlineData("batch with one failure", true)]
    [InlineData("waiter at a failing store", true)]
    [InlineData("failed revoke", true)]
    [InlineData("revoke", false)]
    [InlineData("busy lock", false)]
    [InlineData("invalid acquire", false)]
    [InlineData("overloaded lock", false)]
    [InlineData("filtered renewal", false)]
    [InlineData("release", false)]
    [InlineData("batch", false)]
    public async Task Result_ThatShowsAnOutage_StartsASurvey(string result, bool showsOutage)
    {
        await AnswerAsync(_rig.CallAsync(), await _rig.NextSentAsync(), Results[result]);

        await (showsOutage ? _rig.UntilSurveyingAsync() : _rig.AssertNoSurveyAsync());
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Release_AtASiloThatIsFoundCutOff_IsRepeatedOnceAtItsStandby(bool namesHold)
    {
        var unwritten = Unwritten with { IsIdempotent = !namesHold };
        await AnswerAsync(_rig.CallAsync(mayRunTwice: namesHold), await _rig.NextSentAsync(), unwritten);
        await _rig.AnswerSurveyAsync(Healthy);

        await _rig.AnswerSurveyAsync(OneCutOff);

        var repeat = await _rig.NextSentAsync();
        repeat.Answer.SetResult(Unwritten);
        await YieldAsync();
        await _rig.AnswerSurveyAsync(OneCutOff);
        await AssertNothingSentAsync();
        Assert.Equal(StandbyOn(1), repeat.Target);
    }

    [Fact]
    public async Task Release_WhileNoSiloIsFoundCutOff_RequestsTenSurveys()
    {
        await AnswerAsync(_rig.CallAsync(), await _rig.NextSentAsync(), Unwritten);

        for (var surveys = 0; surveys < 10; surveys++)
        {
            await _rig.AnswerSurveyAsync(Healthy);
        }

        await _rig.AssertNoSurveyAsync();
    }

    [Theory]
    [InlineData("unwritten release", false, false)]
    [InlineData("unwritten release", true, true)]
    [InlineData("failed renewal", true, false)]
    public async Task Result_OfAnOutage_IsOtherwiseNotRepeated(string result, bool mayRunTwice, bool isOnDetour)
    {
        if (isOnDetour)
        {
            await _rig.SurveyAsync(OneCutOff);
        }

        await AnswerAsync(_rig.CallAsync(mayRunTwice), await _rig.NextSentAsync(), Results[result]);
        await _rig.AnswerSurveyAsync(OneCutOff);

        await AssertNothingSentAsync();
    }

    [Fact]
    public async Task Backlog_OfASiloThatResumes_IsNotRepeatedAndSuspendsTheDetour()
    {
        var (calls, sent) = await RepeatAsync(RepeatTurns.AtOnce + 1);
        await Poll.UntilAsync(() => Router.Detour!.HasBacklog, "the backlog", TimeSpan.FromMinutes(1));

        sent.ForEach(static call => call.Answer.SetResult(Answer));
        await Task.WhenAny(calls).Soon();

        Assert.Equal(RepeatTurns.AtOnce, _rig.Repeated.Count);
        Assert.Null(await Router.CallAsync(Task.FromResult));
        Assert.Equal(RouterState.Suspended, Router.State);
        _rig.Clock.Pause(TimeSpan.FromSeconds(0.6));
        Assert.NotNull(await Router.CallAsync(Task.FromResult));
    }

    [Fact]
    public async Task State_AfterEachSurvey_NamesWhereCallsGo()
    {
        List<RouterState> states = [Router.State];

        foreach (var found in new[] { OneSilent, WithoutStandbys, Healthy })
        {
            await _rig.SurveyAsync(found);
            states.Add(Router.State);
        }

        Assert.Equal([RouterState.Direct, RouterState.OnDetour, RouterState.Blocked, RouterState.Direct], states);
    }

    [Fact]
    public async Task Detour_WithoutABacklog_IsNotSuspendedByALateAnswer()
    {
        var (call, sent) = await _rig.CallUntilOverdueAsync(mayRunTwice: false);
        await RepeatAsync(1);

        await AnswerAsync(call, sent);

        Assert.NotNull(await Router.CallAsync(Task.FromResult));
    }

    [Theory]
    [InlineData("batch", 601, false)]
    [InlineData("batch", 600, true)]
    [InlineData("failed renewal", 601, true)]
    public async Task Detour_AfterAnAnswer_BeginsUnlessThatShowsABacklog(string result, int overdueForMs, bool begins)
    {
        var (call, sent) = await _rig.CallUntilOverdueAsync();
        _rig.Clock.Pause(TimeSpan.FromMilliseconds(overdueForMs));
        await AnswerAsync(call, sent, Results[result]);

        await _rig.AnswerSurveyAsync(OneSilent);

        Assert.Equal(begins, Router.Detour is not null);
    }

    [Fact]
    public async Task Detour_AfterALateAnswerOfAStandby_BeginsAgain()
    {
        await _rig.SurveyAsync(OneSilent);
        var (call, sent) = (_rig.CallAsync(), await _rig.NextSentAsync());
        await Task.Run(() => _rig.Clock.Advance(LockRequest.OverdueAfter));
        await _rig.AnswerSurveyAsync(Healthy);
        _ = Router.SurveyAsync();
        await _rig.UntilSurveyingAsync();
        _rig.Clock.Pause(TimeSpan.FromSeconds(1));
        await AnswerAsync(call, sent);

        await _rig.AnswerSurveyAsync(OneSilent);

        Assert.NotNull(Router.Detour);
    }

    [Theory]
    [InlineData(false, 700)]
    [InlineData(true, 400)]
    public async Task Surveys_BesideASlowGateway_PauseLongerUnlessCallsTakeADetour(bool isSilent, int pauseMs)
    {
        // In the first two surveys, the gateway answers after 300 ms.
        var pings = 0;
        _rig.Routes.FurtherPings =
        [
            () =>
            {
                _rig.Clock.Pause(TimeSpan.FromMilliseconds(++pings <= 2 ? 300 : 0));
                return Task.CompletedTask;
            },
        ];
        await _rig.SurveyAsync(Healthy);
        await _rig.SurveyAsync(isSilent ? OneSilent : Healthy);
        var endedAt = _rig.Clock.Now;

        _ = Router.SurveyAsync();
        await _rig.UntilAsync(() => _rig.IsSurveying, TimeSpan.FromSeconds(1));

        // The last step of a probe may pass before the pause begins.
        Assert.InRange((_rig.Clock.Now - endedAt).TotalMilliseconds, pauseMs, pauseMs + 100);
    }

    [Fact]
    public async Task Detour_WhenTheSiloAnswersAgain_EndsWithItsSurveys()
    {
        var switches = 0;
        Router.Switched += () => switches++;
        await _rig.SurveyAsync(OneSilent);
        await _rig.AnswerSurveyAsync(OneSilent);
        Assert.Equal((1, OneSilent), (switches, Router.Findings));
        Assert.NotNull(Router.Silences.Of(Silos[0]));

        await _rig.AnswerSurveyAsync(Healthy);

        Assert.Equal((2, 2, null), (switches, _rig.Log.All.Count, Router.Findings));
        await _rig.AssertNoSurveyAsync();
    }

    [Fact]
    public async Task Detour_WhenAListenerThrows_BeginsAndEnds()
    {
        Router.Switched += static () => throw new InvalidOperationException();

        await _rig.SurveyAsync(OneSilent);
        Assert.NotNull(Router.Detour);
        await _rig.AnswerSurveyAsync(Healthy);

        Assert.Null(Router.Detour);
    }

    [Fact]
    public async Task Detour_AfterEachSurvey_LocatesItsKeysAgain()
    {
        await _rig.SurveyAsync(OneSilent);
        await AnswerAsync(_rig.CallAsync(), await _rig.NextSentAsync());
        _rig.Routes.StandbyOf = static _ => Silos[2];

        await _rig.AnswerSurveyAsync(OneSilent);

        _ = _rig.CallAsync();
        Assert.Equal(StandbyOn(2), (await _rig.NextSentAsync()).Target);
    }

    [Fact]
    public async Task Router_WhoseRoutesEndDuringADetour_StaysActive()
    {
        await _rig.SurveyAsync(OneSilent);

        _rig.Routes.AreAvailable = false;

        Assert.True(Router.IsActive);
    }

    [Fact]
    public async Task Router_AfterARejectedSurvey_IsInactive()
    {
        _rig.Routes.OnSurvey = static () => throw new UnauthorizedAccessException();

        await Router.SurveyAsync().Soon();

        Assert.Equal((false, false), (Router.IsActive, Router.AvoidsBadGateways));
    }

    [Fact]
    public async Task Silo_ThatIsSilentWithoutStandbys_IsLoggedOnceAfterThreeSeconds()
    {
        await _rig.SurveyAsync(WithoutStandbys);
        await _rig.UntilSurveyingAsync();
        Assert.Empty(_rig.Log.All);

        _rig.Clock.Pause(LateAnswers.MaxDetourSuspension);
        await _rig.AnswerSurveyAsync(WithoutStandbys);
        Assert.Single(_rig.Log.All);
        await _rig.AnswerSurveyAsync(WithoutStandbys);

        Assert.Contains("because they are off", Assert.Single(_rig.Log.All), StringComparison.Ordinal);
        Assert.Equal((null, WithoutStandbys, false), (Router.Detour, Router.Findings, Router.AvoidsBadGateways));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Batch_BesideASilentSilo_GoesToTheSiloThatServesIt(bool hasStandbys)
    {
        await _rig.SurveyAsync(hasStandbys ? OneSilent : WithoutStandbys);

        await Router.RenewManyAsync(null!, [new() { Key = Key, LeaseId = default, Ttl = default }], null).Soon();

        Assert.Equal(Silos[1], Assert.Single(_rig.Routes.Batches).Target.Silo);
    }

    [Fact]
    public async Task Batch_BesideASilentGateway_GoesToTheSiloOfItsLastRenewal()
    {
        _rig.Routes.OnSurvey = static () => Task.FromResult(Healthy);
        _rig.Routes.FurtherPings = [FakePeer.Unreachable];
        _ = Router.SurveyAsync();
        await _rig.UntilAsync(() => Router.Detour is not null, SilenceProbe.Step);

        await Router.RenewManyAsync(null!, [], Silos[2].ToParsableString()).Soon();

        Assert.Equal(Silos[2], Assert.Single(_rig.Routes.Batches).Target.Silo);
    }

    private async Task AnswerAsync(Task<object> call, Sent sent, object? result = null)
    {
        sent.Answer.SetResult(result ?? Answer);
        Assert.Equal(result ?? Answer, await call.Soon());
        Assert.Equal(0, _rig.Unread);
    }

    private async Task AssertNothingSentAsync()
    {
        _rig.Clock.Advance(0.002);
        await YieldAsync();
        Assert.Equal(0, _rig.Unread);
    }

    /// <summary>Makes calls whose silo is found silent when they are 1.4 s old, and waits for their repeats.</summary>
    /// <returns>Their results, and the calls to the grain.</returns>
    private async Task<(List<Task<object>> Calls, List<Sent> Sent)> RepeatAsync(int count)
    {
        var (calls, sent) = (new List<Task<object>>(), new List<Sent>());
        while (calls.Count < count)
        {
            calls.Add(_rig.CallAsync());
            sent.Add(await _rig.NextSentAsync());
        }

        // Without a synchronization context, each call notices on this thread that it is overdue.
        await Task.Run(() => _rig.Clock.Advance(LockRequest.OverdueAfter));
        await _rig.UntilSurveyingAsync();
        _rig.Clock.Pause(TimeSpan.FromSeconds(1));
        await _rig.AnswerSurveyAsync(OneSilent);
        for (var repeats = 0; repeats < Math.Min(count, RepeatTurns.AtOnce); repeats++)
        {
            await _rig.NextSentAsync();
        }

        return (calls, sent);
    }
}

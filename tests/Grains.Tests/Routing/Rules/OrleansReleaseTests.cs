using LockActors.Client.Orleans;
using LockActors.Contracts;
using LockActors.TestKit;
using NSubstitute;
using NSubstitute.Extensions;
using static LockActors.Grains.Tests.FakeRoutes;

namespace LockActors.Grains.Tests;

/// <summary>When a release that has found no lease asks the lock's grain, and how long it waits.</summary>
public sealed class OrleansReleaseTests
{
    private static readonly ReleaseResult Unknown = new() { Outcome = ReleaseOutcome.NotHeld };
    private static readonly ReleaseResult Released = new() { Outcome = ReleaseOutcome.Released };

    private static readonly Dictionary<string, ClusterSurvey> Surveys = new()
    {
        ["silent silo"] = OneSilent,
        ["silo without the store"] = OneCutOff,
        ["silent gateway"] = Healthy,
    };

    private readonly SimClock _clock = new();
    private readonly OrleansRelease _release = new(LeaseId.FromBits(Guid.NewGuid()), hold: null);
    private readonly ILockGrain _grain = Substitute.For<ILockGrain>();
    private readonly TaskCompletionSource<ReleaseResult> _answer = new();

    public OrleansReleaseTests() =>
        _grain.ReturnsForAll(_ => new ValueTask<ReleaseResult>(_answer.Task));

    [Theory]
    [InlineData(0, true)]
    [InlineData(0, false)]
    [InlineData(1, true)]
    [InlineData(1, false)]
    public async Task Release_ThatEitherOfTwoEarlierAttemptsHasMade_Succeeds(int releasing, bool hasOtherFailed)
    {
        TaskCompletionSource<ReleaseResult>[] attempts = [new(), new()];
        Array.ForEach(attempts, attempt => _release.Call.OnRetriedElsewhere!(_release, attempt.Task.Observed()));
        if (hasOtherFailed)
        {
            attempts[1 - releasing].SetException(new TimeoutException());
        }

        attempts[releasing].SetResult(Released);

        var settled = await _release.ReplyOf(Unknown, isRetried: false).SettleAsync(OrleansRelease.Patience, _clock)
            .Soon();
        Assert.Equal(ReleaseOutcome.Released, settled.Outcome);
    }

    [Theory]
    [InlineData(true, ReleaseOutcome.Released)]
    [InlineData(false, ReleaseOutcome.NotHeld)]
    public async Task Release_AtAStandby_WaitsForTheGrainUntilTheSilenceIsFiveSecondsOld(
        bool isAnswered, ReleaseOutcome outcome)
    {
        SendOnDetour(OneSilent, ageSeconds: 2);
        var reply = SettleAsync();
        _clock.Advance(2.9);
        Assert.False(reply.IsCompleted);

        if (isAnswered)
        {
            _answer.SetResult(Released);
        }
        else
        {
            _clock.Advance(0.1);
        }

        Assert.Equal(new(outcome), await reply.Soon());
    }

    [Fact]
    public async Task Release_WhoseGrainFails_ReturnsTheAnswerOfTheStandby()
    {
        SendOnDetour(OneSilent, ageSeconds: 0);
        var reply = SettleAsync();

        _answer.SetException(new SiloUnavailableException());

        Assert.Equal(new(ReleaseOutcome.NotHeld), await reply.Soon());
    }

    [Theory]
    [InlineData("silent silo", 5)]
    [InlineData("silo without the store", 0)]
    [InlineData("silent gateway", 0)]
    [InlineData(null, 0)]
    public async Task Release_WithoutARecentlySilentSilo_DoesNotAskTheGrain(string? detour, int ageSeconds)
    {
        if (detour is not null)
        {
            SendOnDetour(Surveys[detour], ageSeconds);
        }

        Assert.Equal(new(ReleaseOutcome.NotHeld), await SettleAsync().Soon());
        Assert.Empty(_grain.ReceivedCalls());
    }

    [Fact]
    public async Task Release_ThatTheRouterHasRepeated_WaitsForItsFirstAttemptInstead()
    {
        _release.Call.OnRetriedElsewhere!(_release, Task.FromResult(Released));
        SendOnDetour(OneSilent, ageSeconds: 0);

        Assert.Equal(new(ReleaseOutcome.Released), await SettleAsync().Soon());
        Assert.Empty(_grain.ReceivedCalls());
    }

    /// <summary>The holder of a saved lock takes a repeated release for that of another handle.</summary>
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Release_IsReportedAsRepeated_UnlessTheRouterHasRepeatedIt(bool isRerouted)
    {
        if (isRerouted)
        {
            _release.Call.OnRetriedElsewhere!(_release, _answer.Task);
        }

        var reply = _release.ReplyOf(new() { Outcome = ReleaseOutcome.Released, IsRepeated = true }, isRetried: false);

        Assert.Equal(!isRerouted, reply.IsRepeated);
    }

    private void SendOnDetour(ClusterSurvey cluster, int ageSeconds)
    {
        var detour = new Detour(new FakeRoutes().NewRoute(), cluster, _clock);
        _clock.Advance(ageSeconds);
        _release.Call.OnDetour!(_release, detour);
    }

    private Task<ReleaseReply> SettleAsync() =>
        _release.SettleAsync(_release.ReplyOf(Unknown, isRetried: false), _grain, _clock, CancellationToken.None)
            .AsTask();
}

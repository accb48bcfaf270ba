using LockActors.Contracts;
using LockActors.TestKit;

namespace LockActors.Grains.Tests;

/// <summary>A target is silent only if it fails to answer while another one does.</summary>
public sealed class SilenceProbeTests
{
    private readonly TaskCompletionSource _answer = new();
    private int _otherPings;

    [Fact]
    public async Task Check_OfATargetThatNeverAnswers_FindsItSilentAfterItsSteps()
    {
        var probe = new SilenceProbe(_ => _answer.Task, LivedTimeProvider.Instance);

        await probe.CheckAsync(() => Task.FromResult(++_otherPings));
        await probe.CheckAsync(() => Task.FromResult(++_otherPings));

        Assert.Equal((true, SilenceProbe.Steps), (probe.IsSilent, _otherPings));
    }

    [Fact]
    public async Task Check_WhileThisProcessIsPaused_FindsNothingSilent()
    {
        var clock = new SimClock();
        var probe = new SilenceProbe(_ => _answer.Task, clock);
        var checking = probe.CheckAsync(() => _answer.Task);

        clock.Advance(TimeSpan.FromMinutes(1));
        _answer.SetResult();

        await checking;
        Assert.False(probe.IsSilent);
    }

    [Theory]
    [InlineData(null, true)]
    [InlineData(typeof(SiloUnavailableException), true)]
    [InlineData(typeof(UnauthorizedAccessException), false)]
    public void Check_OfAStoppingSilo_NeedsTimeAndSeveralChecksWithoutAnAnswer(Type? error, bool isSilent)
    {
        var clock = new SimClock();
        var ping = error is null ? _answer.Task : Task.FromException((Exception)Activator.CreateInstance(error)!);
        var probe = new StoppingSiloProbe(() => ping, clock);

        for (var checks = 1; checks < StoppingSiloProbe.LeastChecks; checks++)
        {
            Assert.False(probe.Check());
            clock.Advance(StoppingSiloProbe.Patience);
        }

        Assert.Equal(isSilent, probe.Check());
    }

    [Theory]
    [InlineData(1, 0, 0)]
    [InlineData(2, 0, 4)]
    [InlineData(2, 20, 0)]
    public async Task Check_AfterRepeatedRecentDelays_WaitsLonger(int delays, int secondsAgo, int moreSteps)
    {
        var clock = new SimClock();
        var slow = new SlowAnswers(clock);
        for (var delay = 0; delay < delays; delay++)
        {
            var sent = clock.Monotonic();
            clock.Advance(2 * SilenceProbe.Step);
            slow.Add(sent);
            slow.Add(sent);
            slow.Add(clock.Monotonic());
        }

        clock.Advance(TimeSpan.FromSeconds(secondsAgo));

        await new SilenceProbe(_ => _answer.Task, LivedTimeProvider.Instance, slow)
            .CheckAsync(() => Task.FromResult(++_otherPings));

        Assert.Equal(SilenceProbe.Steps + moreSteps, _otherPings);
    }

    [Theory]
    [InlineData(typeof(UnauthorizedAccessException), false)]
    [InlineData(typeof(GatewayTooBusyException), false)]
    [InlineData(typeof(SiloUnavailableException), true)]
    public async Task Check_CountsARejectionAsAnAnswer(Type error, bool isSilent)
    {
        var probe = new SilenceProbe(
            _ => Task.FromException((Exception)Activator.CreateInstance(error)!), LivedTimeProvider.Instance);

        await probe.CheckAsync(static () => Task.CompletedTask);

        Assert.Equal(isSilent, probe.IsSilent);
    }
}

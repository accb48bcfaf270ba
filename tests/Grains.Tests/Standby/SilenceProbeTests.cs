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

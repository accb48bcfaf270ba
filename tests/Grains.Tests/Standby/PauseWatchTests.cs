using LockActors.Monitoring;
using LockActors.TestKit;
using Microsoft.Extensions.DependencyInjection;
using NSubstitute;

namespace LockActors.Grains.Tests;

/// <summary>A silo resumes, and runs calls before another silo has told it of its silence.</summary>
public sealed class PauseWatchTests
{
    private readonly SimClock _clock = new();

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Confirm_OfALeaseThatAStandbyHasRevoked_IsRefused(bool isTimerFirst)
    {
        var store = new SharedLeaseStore(_clock);
        using var services = new ServiceCollection().AddOptions()
            .AddSingleton(_ => new PauseWatch(_clock, _clock)).BuildServiceProvider();
        using var paused = SiloServices.Create(Substitute.For<IGrainRuntime>(), _clock, store, services, hasPeer: true);
        using var standby = SiloServices.Create(Substitute.For<IGrainRuntime>(), _clock, store);
        var actor = paused.Table.Get("key");
        var grant = (await actor.AcquireAsync(new() { Id = RequestId.New() }).Soon()).Grant!;

        _clock.Pause(PauseWatch.ShortestPause);
        Assert.Equal(RevokeOutcome.Revoked, await standby.Table.Get("key").RevokeAsync(null, new RevokeNote()).Soon());
        if (isTimerFirst)
        {
            _clock.FireDue();
        }

        Assert.Equal(RenewOutcome.Lost, (await actor.ConfirmAsync(grant.LeaseId).Soon()).Outcome);
    }

    [Theory]
    [InlineData(true, true, true)]
    [InlineData(true, false, false)]
    [InlineData(false, true, false)]
    public void Pause_CountsIfBothClocksShowIt_UntilItCanBeReported(bool byLeases, bool inReality, bool expected)
    {
        var leases = new SimClock();
        using var watch = new PauseWatch(leases, _clock);

        leases.Pause(byLeases ? PauseWatch.ShortestPause : default);
        _clock.Pause(inReality ? PauseWatch.ShortestPause : default);

        Assert.Equal(expected, watch.IsResuming(leases.Now));
        _clock.Advance(2 * PauseWatch.ReportTime);
        Assert.False(watch.IsResuming(leases.Now));
    }
}

using LockActors.TestKit;

namespace LockActors.Redis.Tests;

/// <summary>The end of a grace period that is not the default one, without a server.</summary>
public sealed class GracePeriodDeadlineTests
{
    private static readonly TimeSpan Length = TimeSpan.FromSeconds(7);
    private static readonly TimeSpan Tick = TimeSpan.FromTicks(1);
    private static readonly TimeSpan Moment = TimeSpan.FromMilliseconds(1);
    private static readonly string[] Markers = ["first 1", "second 2"];

    private readonly SimClock _clock = new();
    private readonly GracePeriod _grace;

    public GracePeriodDeadlineTests() => _grace = new("lock:", Length, _clock);

    /// <summary>The elapsed time is negative if the server's clock has stepped back.</summary>
    [Theory]
    [InlineData(0, 7)]
    [InlineData(2, 5)]
    [InlineData(-60, 7)]
    public void Period_AfterEachRestart_LastsForWhatIsLeftOfItsLength(int elapsed, int left)
    {
        foreach (var marker in Markers)
        {
            Probe(marker, elapsed);
            AssertAdmitsOnlyAfter(TimeSpan.FromSeconds(left), marker);
        }
    }

    [Theory]
    [InlineData(6, 7)]
    [InlineData(8, 8)]
    public void Period_ThatAnotherProcessExtends_EndsAtTheLaterOfBothEnds(int extendedFor, int end)
    {
        foreach (var marker in Markers)
        {
            Probe(marker, extendedFor: extendedFor);
            AssertAdmitsOnlyAfter(TimeSpan.FromSeconds(end), marker);
        }
    }

    [Fact]
    public void Extension_ThatIsRenewedJustBeforeItsEnd_CountsFromTheRenewal()
    {
        Probe("only", extendedFor: 8);
        _clock.Advance(Length - Tick);
        Assert.False(_grace.IsExtended);
        _clock.Advance(Tick);
        Assert.True(_grace.IsExtended);

        _clock.Advance(TimeSpan.FromSeconds(1) - Tick);
        Probe("only", extendedFor: 2);

        AssertAdmitsOnlyAfter(TimeSpan.FromSeconds(2), "only");
    }

    /// <summary>Another process may have extended the period since the last probe.</summary>
    [Fact]
    public void Period_WhoseLastProbeCameJustBeforeItsEnd_NeedsAnotherProbe()
    {
        Probe("only");
        _clock.Advance(Length - Tick);
        Probe("only");
        _clock.Advance(Tick);

        Assert.Equal(TimeSpan.Zero, _grace.Left());
        Assert.False(_grace.AdmitsLeases);
        Probe("only");
        Assert.True(_grace.AdmitsLeases);
    }

    [Theory]
    [InlineData(6, 7)]
    [InlineData(20, 20)]
    public void Period_ThatThisProcessExtends_HasTheLaterOfBothEndsLeft(int announced, int left)
    {
        Probe("before", elapsed: 3600);
        foreach (var marker in Markers)
        {
            var loss = _grace.DetectLoss(Report(marker, elapsed: 0), _grace.Generation)!;
            Probe(marker);
            using (var extension = loss.Extend(_clock))
            {
                var until = _clock.Now + TimeSpan.FromSeconds(announced);
                extension.Announce(until, until);
                _clock.Advance(1);

                Assert.Equal(TimeSpan.FromSeconds(left - 1), _grace.Left());
                Assert.Equal(TimeSpan.FromSeconds(announced), _grace.AnnouncedLength);
            }

            AssertAdmitsOnlyAfter(Length - TimeSpan.FromSeconds(1), marker);
        }
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Wait_OnTwoClocks_EndsWhenThePeriodHasPassedOnEither(bool advancesRealClock)
    {
        var real = new SimClock();
        var advanced = advancesRealClock ? real : _clock;
        foreach (var marker in Markers)
        {
            Probe(marker);
            var waiting = _grace.WaitOnEitherClockAsync(real);

            advanced.Advance(Length - Moment);
            Assert.False(waiting.IsCompleted);
            advanced.Advance(Moment);
            await waiting.Soon();
            Assert.Equal(TimeSpan.Zero, _grace.Left());
        }
    }

    [Fact]
    public void Extension_WhileItIsRequested_MayAddThirtySecondsToTheConfiguredLength()
    {
        var extender = new GracePeriodExtender(Length);
        for (var round = 0; round < 2; round++)
        {
            using (extender.Begin())
            {
                Assert.Equal(TimeSpan.FromSeconds(37), extender.Limit);
            }

            Assert.Equal(TimeSpan.Zero, extender.Limit);
        }
    }

    private static RestartProbeResult Report(string marker, int elapsed) =>
        new(marker, TimeSpan.FromSeconds(elapsed), Uptime: null, ShowsFailovers: true);

    private void Probe(string marker, int elapsed = 0, int extendedFor = 0) => _grace.Update(
        Report(marker, elapsed) with { ExtendedFor = TimeSpan.FromSeconds(extendedFor) }, _grace.Generation);

    private void AssertAdmitsOnlyAfter(TimeSpan left, string marker)
    {
        _clock.Advance(left - Tick);
        Probe(marker);
        Assert.False(_grace.AdmitsLeases);

        _clock.Advance(Tick);
        Probe(marker);
        Assert.True(_grace.AdmitsLeases);
    }
}

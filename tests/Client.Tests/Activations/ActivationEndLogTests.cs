using LockActors.TestKit;
using Microsoft.Extensions.Logging;

namespace LockActors.Client.Tests;

public sealed class ActivationEndLogTests
{
    [Fact]
    public void OnReleased_ForManyLocks_WarnsOnceInTenSecondsAndCountsTheOthers()
    {
        var clock = new SimClock();
        var warnings = new LogLines(LogLevel.Warning);
        var log = new ActivationEndLog(warnings, clock);

        for (var second = 0; second <= 10; second++)
        {
            log.OnReleased($"k{second}", new GrainLockOwner("order/42"));
            clock.Advance(1);
        }

        Assert.Collection(
            warnings.All,
            static first => Assert.Matches("^Lock k0 .*; 0 more locks", first),
            static second => Assert.Matches("^Lock k10 .*; 9 more locks", second));
    }
}

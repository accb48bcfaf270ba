using LockActors.Actors;
using LockActors.Monitoring;

namespace LockActors.Simulation;

/// <summary>Whatever happens to a silo, its contention history agrees with its overview, which counts separately.
/// </summary>
internal static class ContentionCheck
{
    public static void Check(ActorTable silo)
    {
        var now = silo.Time.GetUtcNow();
        var day = ContentionWindow.Of(new() { From = now - ContentionWindow.Retention }, now);
        var family = silo.Monitor.ReadContention(day, []).Families.SingleOrDefault() ?? new() { Name = "unused" };
        var overview = silo.Monitor.Overview([]);
        var losses = overview.Losses.Expired + overview.Losses.Lost + overview.Losses.Revoked;

        Assert.Equal((overview.Grants, losses), (family.Grants, family.Losses));

        // The overview counts a wait for a failing store as a timeout.
        Assert.InRange(overview.Failures.TimedOut - family.Timeouts, 0, family.Failures?.StoreUnavailable ?? 0);
        Assert.All(family.Points, static point => Assert.True(point.TimeWaited >= TimeSpan.Zero, "negative waiting"));
        Assert.All(family.Holders, static holder => Assert.InRange(holder.WaitShare, 0, 1));
    }
}

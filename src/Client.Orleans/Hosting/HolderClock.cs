using Microsoft.Extensions.DependencyInjection;

namespace LockActors.Client.Orleans;

/// <summary>The clock of a silo's holders if a test advances its grains' clock. Each advance counts for the holders
/// too, so that they renew or see their loss before a lock grain ends their lease.</summary>
/// <remarks>The application's time also passes, or waits and retries would hang in a test that never advances.
/// </remarks>
/// <param name="areBothFake">Whether a test advances both clocks. It may do so together, so only the clock that is
/// further ahead counts.</param>
internal sealed class HolderClock(TimeProvider application, TimeProvider grains, bool areBothFake) : TimeProvider
{
    private readonly long _origin = grains.GetTimestamp();
    private readonly TimeSpan _start = application.Monotonic();

    public override long TimestampFrequency => TimeSpan.TicksPerSecond;

    /// <summary>Returns the clock for the holders in a process; null if it is the application's.</summary>
    public static TimeProvider? Of(IServiceProvider services)
    {
        var application = services.GetService<TimeProvider>() ?? System;
        if (services.GetService<ILocalSiloDetails>() is null
            || services.GetKeyedService<TimeProvider>(TimeProviderNames.Grains) is not { } grains
            || grains == application)
        {
            return null;
        }

        // Two running clocks move together, so their sum would run at double speed.
        var running = new[] { application, grains }.Count(ClockKinds.IsRunning);
        return running == 2 ? grains : new HolderClock(application, grains, areBothFake: running == 0);
    }

    public override long GetTimestamp()
    {
        var (now, advanced) = (application.Monotonic(), grains.GetElapsedTime(_origin));
        return areBothFake ? Math.Max(now.Ticks, (_start + advanced).Ticks) : (now + advanced).Ticks;
    }

    public override DateTimeOffset GetUtcNow() => application.GetUtcNow();

    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
    {
        var timer = new EarliestTimer([application, grains], () => callback(state));
        timer.Change(dueTime, period);
        return timer;
    }
}

using Microsoft.Extensions.DependencyInjection;

namespace LockActors.Client.Orleans;

/// <summary>The clock of a silo's holders if a test advances its grains' clock. Each advance counts for the holders
/// too, so that they renew or see their loss before a lock grain ends their lease.</summary>
/// <remarks>The application's time also passes, or waits and retries would hang in a test that never advances.
/// </remarks>
internal sealed class HolderClock(TimeProvider application, TimeProvider grains) : TimeProvider
{
    private readonly long _origin = grains.GetTimestamp();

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

        // Two clocks of the same kind move together, so their sum would run at double speed.
        return application.IsRunning() != grains.IsRunning() ? new HolderClock(application, grains) : grains;
    }

    public override long GetTimestamp() => (application.Monotonic() + grains.GetElapsedTime(_origin)).Ticks;

    public override DateTimeOffset GetUtcNow() => application.GetUtcNow();

    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
    {
        var timer = new EarliestTimer([application, grains], () => callback(state));
        timer.Change(dueTime, period);
        return timer;
    }
}

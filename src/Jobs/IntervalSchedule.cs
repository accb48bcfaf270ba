namespace LockActors.Jobs;

/// <summary>A schedule that is due at every multiple of an interval since the Unix epoch.</summary>
internal sealed class IntervalSchedule : JobSchedule
{
    private readonly long _ticks;
    private readonly TimeZoneInfo _zone;

    public IntervalSchedule(TimeSpan interval, TimeZoneInfo zone)
    {
        OptionRanges.Require(interval, TimeSpan.FromSeconds(1), TimeSpan.FromDays(366), nameof(interval));
        if (interval.Ticks % TimeSpan.TicksPerSecond != 0)
        {
            throw new ArgumentException(
                $"interval is {OptionRanges.Show(interval)}; it must be whole seconds.", nameof(interval));
        }

        _ticks = interval.Ticks;
        _zone = zone;
    }

    public override DateTimeOffset After(DateTimeOffset moment) => TimeZoneInfo.ConvertTime(
        moment.AddTicks(_ticks - ((moment - DateTimeOffset.UnixEpoch).Ticks % _ticks)), _zone);
}

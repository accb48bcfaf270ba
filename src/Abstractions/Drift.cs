namespace LockActors;

/// <summary>Computes the allowance for clock drift: 1% of a duration plus 2 ms.</summary>
/// <remarks>The holder subtracts the allowance and the lock service adds it, so a holder's validity ends before the
/// lock can be granted again. Source: the Redlock page of the Redis documentation; 2 ms = 1 ms Redis expiry precision +
/// 1 ms minimum drift.</remarks>
public static class Drift
{
    private static readonly TimeSpan Minimum = TimeSpan.FromMilliseconds(2);

    /// <summary>Returns the clock drift allowance for a duration.</summary>
    /// <param name="duration">The duration; zero or more.</param>
    public static TimeSpan Of(TimeSpan duration) => new TimeSpan(duration.Ticks / 100) + Minimum;

    /// <summary>Returns the time at which a holder must treat its lease as expired, allowing for clock drift.</summary>
    /// <param name="countedFrom">A time before the holder sent its request.</param>
    /// <param name="validFor">The granted duration.</param>
    public static TimeSpan HolderDeadline(TimeSpan countedFrom, TimeSpan validFor) =>
        countedFrom + validFor - Of(validFor);

    /// <summary>Returns the earliest time at which the lock service may grant the lock again, allowing for clock
    /// drift.</summary>
    /// <param name="grantedAt">A time after the lease store accepted the lease.</param>
    /// <param name="validFor">The granted duration.</param>
    public static TimeSpan GrantorDeadline(TimeSpan grantedAt, TimeSpan validFor) =>
        grantedAt + validFor + Of(validFor);

    /// <summary>Returns the validity to send to a holder, whose <see cref="HolderDeadline"/> allows for drift only in
    /// what it is sent. The time that has passed therefore counts with its own drift.</summary>
    internal static TimeSpan Remaining(TimeSpan countedFrom, TimeSpan validFor, TimeSpan now)
    {
        // The holder relies on 99% of the result.
        var left = validFor - new TimeSpan((long)Math.Ceiling((now - countedFrom).Ticks / 0.99));
        return left > TimeSpan.Zero ? left : TimeSpan.Zero;
    }
}

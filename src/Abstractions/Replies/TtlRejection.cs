namespace LockActors;

/// <summary>Creates and handles a <see cref="LimitViolation"/> that rejects a TTL.</summary>
internal static class TtlRejection
{
    public const string Field = "ttlMs";

    /// <summary>How often a request is repeated with another TTL: for the API key's limit, and for the service's.
    /// </summary>
    public const int MaxRetries = 2;

    public static LimitViolation Of(TimeSpan ttl, TtlRange allowed) =>
        new(Field, ReleasedMessages.TtlNotAllowed(ttl, allowed)) { AllowedTtls = allowed };

    /// <summary>Returns the allowed TTL that is nearest to a rejected one, in whole milliseconds as HTTP sends it.
    /// </summary>
    /// <returns>Null if the violation is not about that TTL.</returns>
    public static TimeSpan? NearestAllowed(LimitViolation? violation, TimeSpan ttl) =>
        violation?.AllowedTtls?.NearestTo(ttl);

    /// <summary>Sends a request. If its caller did not set the TTL, a rejected one is replaced by the nearest allowed.
    /// </summary>
    public static async ValueTask<TReply> SendAsync<TReply>(
        TimeSpan ttl, bool isGiven, Func<TimeSpan, ValueTask<TReply>> send, Func<TReply, LimitViolation?> violationOf)
    {
        for (var retries = 0; ; retries++)
        {
            var reply = await send(ttl).ConfigureAwait(false);
            if (isGiven || retries == MaxRetries || NearestAllowed(violationOf(reply), ttl) is not { } nearest)
            {
                return reply;
            }

            ttl = nearest;
        }
    }

    /// <summary>Replaces the name under which a message mentions the TTL by the one that its reader knows.</summary>
    public static string Rename(string message, string name) =>
        message.IndexOf('(', StringComparison.Ordinal) is > 0 and var open
        && message.IndexOf(") is ", open, StringComparison.Ordinal) is > 0 and var close
            ? $"{message[..(open + 1)]}{name}{message[close..]}"
            : message;
}

using System.Diagnostics;
using System.Globalization;

namespace LockActors.Redis;

/// <summary>Creates spans for Redis calls, with the OpenTelemetry conventions for databases.</summary>
internal static class RedisTracing
{
    private static readonly ActivitySource Source = new(LockActorsTelemetry.ActivitySourceName);

    public static Activity? Start(string verb, string master, LockKey key)
    {
        var activity = Source.HasListeners() && !Untraced.IsCurrent
            ? Source.StartActivity("EVALSHA", ActivityKind.Client)
            : null;
        if (activity is not null)
        {
            activity.SetTag("db.system.name", "redis");
            activity.SetTag("db.operation.name", "EVALSHA");
            SetServer(activity, master);
            activity.SetTag("lock.store.verb", verb);
            activity.SetTag("lock.key", key.Value);
        }

        return activity;
    }

    /// <summary>Sets the server tags, from the first address if the master has several.</summary>
    private static void SetServer(Activity activity, string master)
    {
        var first = master.Split(',')[0];
        var colon = first.LastIndexOf(':');
        if (colon > 0 && int.TryParse(first.AsSpan(colon + 1), CultureInfo.InvariantCulture, out var port))
        {
            activity.SetTag("server.address", first[..colon].Trim('[', ']'));
            activity.SetTag("server.port", port);
        }
        else
        {
            activity.SetTag("server.address", first);
        }
    }
}

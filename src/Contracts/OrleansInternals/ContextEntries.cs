namespace LockActors.Contracts;

/// <summary>Copies the application's entries of the request context from one call to a later call for the same caller.
/// </summary>
internal static class ContextEntries
{
    /// <summary>The value of <c>IPlacementDirector.PlacementHintKey</c>, which this package cannot name.</summary>
    public const string PlacementHint = "PlacementHintKey";

    /// <summary>The entries that describe a single call instead of its caller: the trace, Orleans' placement hint, its
    /// id for call chain reentrancy, a resume, and the source of a relayed call.</summary>
    private static readonly string[] OfOneCall =
        ["traceparent", "tracestate", PlacementHint, "#CCR", ResumeEncoding.Entry, RelayedCall.SourceEntry];

    /// <summary>Returns the application's entries in the current request context; null if there are none.</summary>
    public static Dictionary<string, object>? Capture()
    {
        Dictionary<string, object>? entries = null;
        foreach (var (key, value) in RequestContext.Entries)
        {
            if (!OfOneCall.Contains(key))
            {
                (entries ??= [])[key] = value;
            }
        }

        return entries;
    }

    /// <summary>Adds entries to the request context, until the calling async method returns.</summary>
    public static void Add(Dictionary<string, object>? entries)
    {
        foreach (var (key, value) in entries ?? [])
        {
            RequestContext.Set(key, value);
        }
    }

    /// <summary>Removes entries from the request context, until the calling async method returns.</summary>
    public static void Remove(IEnumerable<string> keys)
    {
        foreach (var key in keys)
        {
            RequestContext.Remove(key);
        }
    }

    /// <summary>Leaves only the application's entries in the request context.</summary>
    public static void RemoveThoseOfOneCall() => Remove(OfOneCall);
}

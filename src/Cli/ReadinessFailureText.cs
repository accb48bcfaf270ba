namespace LockActors.Cli;

/// <summary>Explains the readiness checks of a server.</summary>
internal static class ReadinessFailureText
{
    /// <summary>Describes the failing checks that keep a server from being ready.</summary>
    public static string Explain(IEnumerable<string> failing, IReadOnlyDictionary<string, string>? reasons = null) =>
        string.Join(", ", failing.Select(check => check == "store" && reasons?.GetValueOrDefault(check) is { } reason
            ? $"{check} ({DisplayText.Line(reason)})"
            : Explain(check)));

    private static string Explain(string failing) => failing switch
    {
        "draining" => "draining (it is stopping)",
        "locks" => "locks (the lock service does not answer)",
        "store" => "store (the lease store takes no writes)",
        "membership" => "membership (the silo is not an active member of its cluster)",
        _ => failing,
    };
}

namespace LockActors.Server.Requests;

/// <summary>Models how proxies such as nginx normalize a decoded path: repeated slashes are merged, and <c>.</c> and
/// <c>..</c> segments are resolved.</summary>
internal static class ProxyNormalizedPath
{
    /// <summary>Whether a path arrived as it was sent, or merely normalized.</summary>
    /// <param name="arrived">The end of the path, decoded.</param>
    /// <param name="sent">The same end as it was sent, decoded.</param>
    public static bool IsOf(string arrived, string sent) => arrived == sent || arrived == Normalize(sent);

    private static string? Normalize(string path)
    {
        var steps = new List<string>();
        var sent = path.Split('/');
        foreach (var step in sent)
        {
            if (step is "..")
            {
                if (steps.Count == 0)
                {
                    // The path leaves /v1/locks.
                    return null;
                }

                steps.RemoveAt(steps.Count - 1);
            }
            else if (step is not ("" or "."))
            {
                steps.Add(step);
            }
        }

        return string.Join('/', steps) + (sent[^1] is "" or "." or ".." ? "/" : "");
    }
}

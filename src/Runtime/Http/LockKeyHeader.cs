namespace LockActors.Wire;

/// <summary>The header that repeats a request's lock key. The path contains the key too, but proxies may unescape it or
/// merge its slashes.</summary>
internal static class LockKeyHeader
{
    /// <summary>The header's name. Its value is the percent-encoded key.</summary>
    public const string Name = "X-LockActors-Key";

    /// <summary>The error for a key that was altered in transit.</summary>
    public static LimitViolation Changed(string sent, string arrived) =>
        new("key", $"a proxy changed the key from '{sent}' to '{arrived}'; it must forward the path unchanged.");
}

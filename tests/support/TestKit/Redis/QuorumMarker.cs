namespace LockActors.TestKit;

/// <summary>Writes and reads the marker that lets a recently started master of a quorum vote, for the default key
/// prefix.</summary>
public static class QuorumMarker
{
    /// <summary>The marker's key.</summary>
    public const string Key = "{lock:}:admitted";

    private const string RunIdField = "run_id:";

    /// <summary>Lets the present run of a master vote, as <c>lockctl init</c> does.</summary>
    public static async Task AdmitAsync(this RedisServer master) =>
        await master.AskAsync($"SET {Key} {await RunIdAsync(master)}");

    /// <summary>Whether the present run of a master has the marker.</summary>
    public static async Task<bool> IsAdmittedAsync(this RedisServer master) =>
        await master.GetAsync(Key) == await RunIdAsync(master);

    private static async Task<string> RunIdAsync(RedisServer master) => (await master.AskAsync("INFO server"))
        .Split("\r\n").First(static line => line.StartsWith(RunIdField, StringComparison.Ordinal))[RunIdField.Length..];
}

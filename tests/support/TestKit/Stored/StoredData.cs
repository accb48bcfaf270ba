using System.Text.Json;

namespace LockActors.TestKit;

/// <summary>What the programs of earlier releases stored and said, as <c>tests/data/Stored/COMMIT</c> keeps it.
/// </summary>
/// <remarks>Most fences are far ahead of every clock: a higher token can come only from what is stored.</remarks>
public static class StoredData
{
    public static string PathOf(string release, string name) =>
        Path.Combine(AppContext.BaseDirectory, "Stored", release, name);

    public static string Read(string release, string name) => File.ReadAllText(PathOf(release, name));

    /// <summary>What a client of a release sent, with the answers that a server of it gave.</summary>
    public static IReadOnlyList<StoredCall> Calls(string release, string name) =>
    [
        .. Read(release, name).Split("\n\n", StringSplitOptions.RemoveEmptyEntries).Select(static text =>
        {
            var lines = text.Split('\n');
            var (request, answer) = (lines[0].Split(' '), lines[2].Split(' ', 2));
            return new StoredCall(request[0], request[1], lines[1], int.Parse(answer[0], null), answer[1]);
        }),
    ];

    /// <summary>What a client of a release knows of a lease that the store has; for a lock with several holds, the
    /// first.</summary>
    public static StoredGrant Grant(string release, string store, string key) => Calls(release, $"{store}.http")
        .Select(static call => JsonDocument.Parse(call.Answer).RootElement)
        .Where(answer => answer.TryGetProperty("key", out var name) && name.GetString() == key)
        .Select(static answer => new StoredGrant(
            Lease(answer.GetProperty("leaseId").GetString()),
            new RequestId(answer.GetProperty("requestId").GetGuid()),
            new FencingToken(answer.GetProperty("token").GetInt64()),
            answer.GetProperty("tokenBlock").GetInt32()))
        .First();

    private static LeaseId Lease(string? text) =>
        LeaseId.TryParse(text, out var lease) ? lease : throw new FormatException($"'{text}' is no lease id.");
}

using System.Text;
using StackExchange.Redis;

namespace LockActors.Redis;

/// <summary>Reads the names of one server's keys that begin with a text, page by page.</summary>
/// <remarks>The client library's <c>KeysAsync</c> is not used: it falls back to <c>KEYS</c>, which blocks Redis, when
/// it does not know the server's version.</remarks>
/// <param name="beginning">If it is empty, the keys that begin with a brace are left out. Those are the keys beside a
/// lock, and no lock has such a name.</param>
/// <param name="keysPerPage">How many keys one command examines.</param>
internal sealed class ScanCursor(IServer server, int database, string beginning, int keysPerPage)
{
    /// <summary>How many keys one command examines when a whole master must be read quickly. Locks wait while it runs,
    /// for a few milliseconds.</summary>
    public const int LargePageSize = 2500;

    private readonly string _pattern = PatternOf(beginning);
    private string? _position = "0";

    /// <summary>How many pages have been read.</summary>
    public int Pages { get; private set; }

    public bool IsAtEnd => Pages > 0 && _position is null or "0";

    /// <summary>Describes an error of a scan, or of the commands that go with it.</summary>
    public static string CauseOf(RedisMaster master, Exception error, TimeSpan timeout) =>
        error is RedisServerException && RedisErrorParser.TextOf(error) is var text
        && text.StartsWith("NOPERM", StringComparison.Ordinal)
        && text.Contains("'scan'", StringComparison.OrdinalIgnoreCase)
            ? "the Redis user may not run SCAN; add +scan to its access rule"
            : master.Outages.CauseOf(error, timeout);

    /// <summary>Reads the next page, which may be empty or repeat names.</summary>
    public async Task<RedisResult[]> NextAsync()
    {
        var reply = await server.ExecuteAsync(database, "SCAN", [_position!, "MATCH", _pattern, "COUNT", keysPerPage])
            .ConfigureAwait(false);
        if (reply.Length != 2 || reply[0].Length >= 0 || reply[1].Length < 0)
        {
            throw new IOException("its reply to SCAN cannot be read");
        }

        _position = (string?)reply[0];
        Pages++;
        return (RedisResult[])reply[1]!;
    }

    private static string PatternOf(string beginning)
    {
        var pattern = new StringBuilder();
        foreach (var letter in beginning)
        {
            pattern.Append(letter is '*' or '?' or '[' or ']' or '\\' ? "\\" : "").Append(letter);
        }

        return beginning.Length == 0 ? "[^{]*" : $"{pattern}*";
    }
}

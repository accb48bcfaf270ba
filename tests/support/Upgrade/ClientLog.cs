using System.Globalization;
using System.Text.Json;
using LockActors.TestKit.Histories;

namespace LockActors.Upgrade;

/// <summary>Reads the lines <c>hold KEY ASKED FROM UNTIL DONE TOKEN END</c> of a client. Times are microseconds of the
/// machine's monotonic clock.</summary>
internal static class ClientLog
{
    public static IEnumerable<Call> Read(string client, IEnumerable<string> lines) => lines
        .Select(static line => line.Split(' ', 8))
        .Where(static words => words is ["hold", _, _, _, _, _, _, _])
        .Select(words => new Call(client, words[1], Verb.Exclusive, Time(words[2]))
        {
            Answered = Time(words[3]),
            Answer = words[6] == "0" ? Answer.Unknown : Answer.Yes,

            // A hold within one microsecond counts too.
            Until = Time(words[4]) + TimeSpan.FromTicks(1),
            Token = Number(words[6]),
            Failure = words[7] == "released" ? null : words[7],
        });

    /// <summary>Reads the calls for saved locks, which are lines of JSON.</summary>
    public static IEnumerable<Call> ReadSaved(IEnumerable<string> lines) =>
        lines.Where(static line => line is ['{', ..]).Select(static line => JsonSerializer.Deserialize<Call>(line)!);

    private static TimeSpan Time(string word) => TimeSpan.FromMicroseconds(Number(word));

    private static long Number(string word) => long.Parse(word, CultureInfo.InvariantCulture);
}

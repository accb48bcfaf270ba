using System.Globalization;
using System.Text.Json;
using LockActors.Bench.Clusters;
using LockActors.Bench.Micro;
using LockActors.Bench.Processes;
using LockActors.Bench.Systems;

namespace LockActors.Bench;

/// <summary>What this program does beside the comparison, by the first word of its command line.</summary>
internal static class Commands
{
    /// <summary>False when the command line names none of them.</summary>
    public static async Task<bool> TryRunAsync(string[] args)
    {
        var rest = args.Skip(1).ToArray();
        var work = args.FirstOrDefault() switch
        {
            // The processes that the comparison starts.
            "client" => ClientRole.RunAsync(JsonSerializer.Deserialize<Opening>(rest[0])!),
            "silo" => SiloRole.RunAsync(rest),
            "contend" => ProcessesBench.ContendAloneAsync(new Uri(rest[0]), Number(rest.ElementAtOrDefault(1), 0)),

            "share" => SharesBench.TakeShareAsync(
                Enum.Parse<Kind>(rest[0]), Number(rest[1], 0), rest[2], Number(rest[3], 0)),

            "work" => ApplicationWork.RunAsync(RunOptions.Parse(rest)),
            "machine" => MachineBench.RunAsync(),
            "handoff" => HandoffBench.RunAsync(rest is [var server] ? new Uri(server) : null),
            "processes" => ProcessesBench.RunAsync(),
            "readers" => ReadersBench.RunAsync(),
            "recalls" => RecallsBench.RunAsync(),
            "first" => FirstSecondsBench.RunAsync(Number(rest.FirstOrDefault(), 5), [.. rest.Skip(1)]),
            "shares" => SharesBench.RunAsync(Number(rest.FirstOrDefault(), 10)),
            "file" => FileBench.RunAsync(),
            "waiting" => WaitingKeysBench.RunAsync([.. rest.Select(static count => Number(count, 0))]),
            "fences" => FencesBench.RunAsync(Number(rest.FirstOrDefault(), 1_000_000)),
            "listing" => ListingBench.RunAsync(Number(rest.FirstOrDefault(), 1_000_000)),
            "rows" => Rows.RunAsync(Number(rest.FirstOrDefault(), 100_000)),
            "placement" => Placements.RunAsync(TimeSpan.FromSeconds(Number(rest.FirstOrDefault(), 5))),
            "asking" => Asking.RunAsync(rest.FirstOrDefault()),
            _ => null,
        };
        await (work ?? Task.CompletedTask);
        return work is not null;
    }

    private static int Number(string? text, int usual) =>
        text is null ? usual : int.Parse(text, CultureInfo.InvariantCulture);
}

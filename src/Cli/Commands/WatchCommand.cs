using System.CommandLine;
using System.CommandLine.Parsing;
using LockActors.Cli.Processes;
using LockActors.Monitoring;

namespace LockActors.Cli.Commands;

/// <summary>lockctl watch: prints lock events as they happen.</summary>
internal static class WatchCommand
{
    private static IEnumerable<string> Kinds =>
        Enum.GetValues<LockEventKind>().Where(static kind => kind != LockEventKind.Unknown)
            .Select(LockEventKindConverter.Of);

    public static Command Create(CommonOptions common)
    {
        var prefix = CommonOptions.Prefix();
        var kinds = new Option<LockEventKind[]>("--kinds")
        {
            Description = $"Only these event kinds, separated by commas (default: all): {string.Join(", ", Kinds)}.",
            HelpName = "KINDS",
            CustomParser = ReadKinds,
        };
        var count = new Option<int>("--count")
        {
            Description = "Stop after this many events (default: 0, no limit).",
            HelpName = "N",
        };
        var command = new Command("watch", "Shows events as they happen, until ctrl-C.") { prefix, kinds, count };
        command.SetAction((parsed, cancelled) => RunAsync(
            common.Session,
            parsed.GetValue(common.Json),
            new EventReader(
                common.Session,
                common.Backend.ServerOf(parsed),
                parsed.GetValue(prefix)!,
                parsed.GetValue(kinds) ?? []),
            parsed.GetValue(count)));
        return command;
    }

    private static LockEventKind[] ReadKinds(ArgumentResult result)
    {
        var kinds = new List<LockEventKind>();
        foreach (var name in result.Tokens[0].Value.Split(',', StringSplitOptions.TrimEntries))
        {
            var known = Kinds.FirstOrDefault(kind => string.Equals(kind, name, StringComparison.OrdinalIgnoreCase));
            if (known is null || LockEventKindConverter.Find(known) is not { } found)
            {
                result.AddError($"--kinds takes kinds separated by commas, not '{name}': {string.Join(", ", Kinds)}");
                return [];
            }

            kinds.Add(found);
        }

        return [.. kinds];
    }

    private static async Task<int> RunAsync(Session session, bool json, EventReader reader, int count)
    {
        var signals = session.Signals;
        using var events = reader;
        try
        {
            await foreach (var line in events.ReadAsync(json, signals.Ended).ConfigureAwait(false))
            {
                if (session.IsOutputGone)
                {
                    return ExitCodes.Signal + Libc.SigPipe;
                }

                session.Output.WriteLine(line);
                if (--count == 0)
                {
                    return ExitCodes.Ok;
                }
            }
        }
        catch (OperationCanceledException) when (signals.Ended.IsCancellationRequested)
        {
            return ExitCodes.Signal + signals.Last;
        }

        return ExitCodes.Ok;
    }
}

using System.CommandLine;
using System.CommandLine.Parsing;
using System.Globalization;
using LockActors.Client.Http;
using LockActors.Monitoring;

namespace LockActors.Cli.Commands;

/// <summary>lockctl contention: where callers waited during a period, and for which holders.</summary>
internal static class ContentionCommand
{
    private const int Ok = 200;
    private const int NotFound = 404;

    public static Command Create(CommonOptions common)
    {
        var session = common.Session;
        var prefix = CommonOptions.Prefix();
        var from = TimeOption(
            "--from", $"The start of the period: {TimeText.Forms} (default: an hour before its end).", session.Time);
        var to = TimeOption("--to", "The end of the period, in the same forms (default: now).", session.Time);
        var command = new Command(
            "contention", "Shows where callers waited during the last 24 hours, and which holders caused it.")
        {
            from, to, prefix,
        };
        command.SetAction(async (parsed, cancelled) =>
        {
            var query = string.Create(
                CultureInfo.InvariantCulture,
                $"from={parsed.GetValue(from)?.UtcDateTime:O}&to={parsed.GetValue(to)?.UtcDateTime:O}"
                + $"&prefix={Uri.EscapeDataString(parsed.GetValue(prefix)!)}");
            var report = await ReadAsync(session, common.Backend.ServerOf(parsed), query).ConfigureAwait(false);
            foreach (var member in report.Unreachable ?? [])
            {
                session.Say(OutdatedServers.DescribeUnreachable(member));
            }

            foreach (var member in report.Outdated ?? [])
            {
                session.Say(OutdatedServers.DescribeOutdated(member));
            }

            foreach (var member in report.Lost ?? [])
            {
                session.Say($"{member} has crashed, and its history is lost");
            }

            var text = new ContentionText(session.Time.LocalTimeZone).Describe(report);
            Output.Write(
                session.Output, parsed.GetValue(common.Json), report, MonitorJson.Default.LockContention, text);
            return ExitCodes.Ok;
        });
        return command;
    }

    private static Option<DateTimeOffset?> TimeOption(string name, string description, TimeProvider time)
    {
        return new(name) { Description = description, HelpName = "WHEN", CustomParser = Read };

        DateTimeOffset? Read(ArgumentResult result)
        {
            var text = result.Tokens[0].Value;
            var found = TimeText.Parse(text, time);
            if (found is null)
            {
                result.AddError($"{name} takes {TimeText.Forms}, not '{text}'");
            }

            return found;
        }
    }

    private static async Task<LockContention> ReadAsync(Session session, string? server, string query)
    {
        var options = session.HttpOptions();
        using var calls = new HttpSender(new Uri(session.NameOf(server)), options, session.Time);
        var answer = await calls
            .SendAsync(HttpMethod.Get, $"/v1/contention?{query}", null, options.Timeout, CancellationToken.None)
            .ConfigureAwait(false);
        if (answer.Status == Ok && answer.Read(MonitorJson.Default.LockContention) is { Step.Ticks: > 0 } report)
        {
            return report;
        }

        if (answer.ReadViolation() is { } violation)
        {
            throw new UsageException($"--{violation.Message}");
        }

        session.Note(calls.Server, new HttpFailure(answer.Status, answer.Explain()));
        var hint = answer.Status == NotFound ? OutdatedServers.ContentionHint : "";
        throw new LockUnavailableException(default, $"{calls.Server} returned {answer.Explain()}{hint}");
    }
}

using System.CommandLine;
using System.Text.Json.Nodes;

namespace LockActors.Cli.Commands;

/// <summary>lockctl wait: waits until it is safe to restart a master of a Redlock quorum.</summary>
internal static class WaitCommand
{
    public static Command Create(CommonOptions common)
    {
        var timeout = CommonOptions.Duration(
            "--timeout", "How long to wait; 0 only checks", TimeSpan.FromHours(1), TimeSpan.FromDays(7));
        var command = new Command(
            "wait",
            "Waits until it is safe to restart the next master of a Redlock quorum. It needs --store with all "
            + "masters, and the --key-prefix of your applications. Exit codes: 0 safe, 75 timed out.")
        {
            timeout,
        };
        command.SetAction(async (parsed, cancelled) =>
        {
            var session = common.Session;
            var backend = await common.Backend.QuorumOf(parsed).OpenQuorumAsync(session, expectsUse: true)
                .ConfigureAwait(false);
            await using var disposal = backend.ConfigureAwait(false);
            await backend.CheckOptionsAsync().ConfigureAwait(false);
            SortedSet<string> skipped = new(StringComparer.Ordinal);
            var waiter = new RestartWaiter(
                () => backend.Quorum.WhyNoRestartAsync(cause => skipped.Add(cause)), session.Say, session.Time);
            var reasons = await waiter.WaitAsync(parsed.GetValue(timeout)).ConfigureAwait(false);
            foreach (var cause in skipped)
            {
                session.Say($"not all held locks could be checked: {cause}");
            }

            return Report(session, parsed.GetValue(common.Json), reasons, parsed.GetValue(timeout));
        });
        return command;
    }

    private static int Report(Session session, bool json, IReadOnlyList<string> reasons, TimeSpan timeout)
    {
        var isSafe = reasons.Count == 0;
        if (!isSafe)
        {
            var waited = timeout > TimeSpan.Zero ? $" after {DurationText.Write(timeout)}" : "";
            session.Say($"it is not yet safe to restart a master{waited}");
        }

        if (json || isSafe)
        {
            var answer = new JsonObject
            {
                ["status"] = isSafe ? "safe" : "timedOut",
                ["reasons"] = new JsonArray([.. reasons.Select(static reason => (JsonNode)reason)]),
            };
            session.Output.WriteLine(json ? answer.ToJsonString() : "safe to restart one master");
        }

        return isSafe ? ExitCodes.Ok : ExitCodes.NotAcquired;
    }
}

using System.CommandLine;
using LockActors.Wire;

namespace LockActors.Cli.Commands;

/// <summary>lockctl release: releases a lock.</summary>
internal static class ReleaseCommand
{
    public static Command Create(CommonOptions common)
    {
        var key = CommonOptions.Key();
        var lease = common.Lease();
        var command = new Command("release", "Releases a lock from lockctl acquire.") { key, lease };
        command.SetAction((parsed, cancelled) => RunAsync(
            common.Session,
            common.Backend.ServerOf(parsed),
            parsed.GetValue(common.Json),
            parsed.GetValue(key),
            common.LeaseOf(parsed, lease, parsed.GetValue(key))));
        return command;
    }

    private static async Task<int> RunAsync(Session session, string? server, bool json, LockKey key, LeaseId lease)
    {
        using var service = session.Open(server);
        var reply = await service.ReleaseAsync(key, lease).ConfigureAwait(false);
        if (reply.Outcome == ReleaseOutcome.Unavailable)
        {
            throw new LockUnavailableException(key);
        }

        var answer = ReleaseAnswer.Of(reply);
        Output.Write(session.Output, json, answer, WireJson.Default.ReleaseAnswer, Describe(reply, answer));
        return reply.Outcome == ReleaseOutcome.Released ? ExitCodes.Ok : ExitCodes.Lost;
    }

    private static string Describe(ReleaseReply reply, ReleaseAnswer answer) => reply switch
    {
        { Outcome: ReleaseOutcome.NotHeld } => $"not held ({answer.Reason ?? "unknown"})",
        { HoldsLeft: > 0 } => $"released; its scope still holds it {reply.HoldsLeft} times",
        { StaysHeldFor.Ticks: > 0 } =>
            $"released; it counts as held for {DurationText.Show(reply.StaysHeldFor)}, because the server restarted",
        _ => "released",
    };
}

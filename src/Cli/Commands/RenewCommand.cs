using System.CommandLine;
using LockActors.Wire;

namespace LockActors.Cli.Commands;

/// <summary>lockctl renew: renews a lease with a new TTL.</summary>
internal static class RenewCommand
{
    public static Command Create(CommonOptions common)
    {
        var key = CommonOptions.Key();
        var lease = common.Lease();
        var ttl = CommonOptions.Ttl();
        var command = new Command("renew", "Renews a lease with a new TTL, which starts now.") { key, lease, ttl };
        command.SetAction((parsed, cancelled) => RunAsync(
            common.Session,
            common.Backend.ServerOf(parsed),
            parsed.GetValue(common.Json),
            parsed.GetValue(key),
            common.LeaseOf(parsed, lease, parsed.GetValue(key)),
            parsed.GetValue(ttl),
            CommonOptions.IsGiven(parsed, ttl)));
        return command;
    }

    private static async Task<int> RunAsync(
        Session session, string? server, bool json, LockKey key, LeaseId lease, TimeSpan ttl, bool hasTtl)
    {
        using var service = session.Open(server);
        var reply = await TtlRejection.SendAsync(
                ttl, hasTtl, fitted => service.RenewAsync(key, lease, fitted), static reply => reply.Violation)
            .ConfigureAwait(false);
        switch (reply.Outcome)
        {
            case RenewOutcome.Rejected:
                throw new LockRejectedException(key, reply.Violation!);
            case RenewOutcome.Unavailable:
                throw new LockUnavailableException(key, reply.Cause?.TrimEnd('.'));
            default:
                break;
        }

        var answer = RenewAnswer.Of(reply, session.Time.Monotonic());
        var left = TimeSpan.FromMilliseconds(answer.ValidMs ?? 0);
        Output.Write(
            session.Output,
            json,
            answer,
            WireJson.Default.RenewAnswer,
            reply.Outcome == RenewOutcome.Renewed
                ? $"renewed, valid for {DurationText.Show(left)}"
                : $"lost ({answer.Reason ?? "unknown"})");
        return reply.Outcome == RenewOutcome.Renewed ? ExitCodes.Ok : ExitCodes.Lost;
    }
}

using System.CommandLine;
using LockActors.Cli.Backends;
using LockActors.Monitoring;
using LockActors.Wire;

namespace LockActors.Cli.Commands;

/// <summary>lockctl revoke: force-releases another client's lease.</summary>
internal static class RevokeCommand
{
    private const string ThirdParty = "--third-party";

    public static Command Create(CommonOptions common)
    {
        var key = CommonOptions.Key();
        var token = new Option<long?>("--token")
        {
            Description = "Revoke only the lease with this fencing token (default: the current lease).",
            HelpName = "N",
            Validators =
            {
                static result =>
                {
                    if (result.Tokens.Count > 0
                        && (!long.TryParse(result.Tokens[0].Value, out var value) || value < 1))
                    {
                        result.AddError("--token takes a whole number of at least 1");
                    }
                },
            },
        };
        var reason = new Option<string>("--reason")
        {
            Description = "The reason, for the server's audit log and the lock's history.",
            HelpName = "TEXT",
            Required = true,
        };
        var thirdParty = new Option<bool>(ThirdParty)
        {
            Description = "Delete the Redis key of a third-party client, such as DistributedLock, and leave a lease of "
                + "LockActors alone. It needs --store.",
        };
        var command = new Command(
            "revoke",
            "Revokes another client's lease. The holder notices at its next renewal. Until then, only resources "
            + "that check fencing tokens are protected.")
        {
            key, token, reason, thirdParty,
        };
        command.SetAction(async (parsed, cancelled) =>
        {
            var note = new RevokeNote(null, parsed.GetValue(reason)!);
            if (note.Check() is { } violation)
            {
                throw new UsageException(violation.Message);
            }

            FencingToken? named = parsed.GetValue(token) is { } number ? new FencingToken(number) : null;
            var backend = common.Backend.Open(parsed);
            await using var disposal = backend.ConfigureAwait(false);
            var revoking = parsed.GetValue(thirdParty)
                ? DeleteThirdPartyKeyAsync(backend, parsed.GetValue(key), named)
                : RevokeAsync(common.Session, backend, parsed.GetValue(key), named, note);
            return Report(common.Session, parsed.GetValue(common.Json), await revoking.ConfigureAwait(false));
        });
        return command;
    }

    private static async Task<RevokeOutcome> RevokeAsync(
        Session session, ILockBackend backend, LockKey key, FencingToken? token, RevokeNote note)
    {
        var outcome = await backend.RevokeAsync(key, token, note).ConfigureAwait(false);
        if (outcome == RevokeOutcome.NotHeld && backend is DirectStoreBackend
            && await backend.GetAsync(key).ConfigureAwait(false) is { State: LockState.HeldOutside })
        {
            session.Say($"a third-party client holds '{key}'; {ThirdParty} deletes its key");
        }

        return outcome == RevokeOutcome.Unavailable ? throw new LockUnavailableException(key) : outcome;
    }

    /// <summary>This is not offered through a server: with an empty key prefix, its admins could delete any string in
    /// that Redis.</summary>
    private static async Task<RevokeOutcome> DeleteThirdPartyKeyAsync(
        ILockBackend backend, LockKey key, FencingToken? token)
    {
        if (backend is not DirectStoreBackend store || token is not null)
        {
            throw new UsageException($"{ThirdParty} needs --store, and takes no --token");
        }

        return await store.DeleteThirdPartyKeyAsync(key).ConfigureAwait(false)
            ? RevokeOutcome.Revoked
            : RevokeOutcome.NotHeld;
    }

    private static int Report(Session session, bool json, RevokeOutcome outcome)
    {
        var text = outcome == RevokeOutcome.Revoked ? "revoked" : "not held";
        Output.Write(session.Output, json, RevokeAnswer.Of(outcome), WireJson.Default.RevokeAnswer, text);
        return outcome == RevokeOutcome.Revoked ? ExitCodes.Ok : ExitCodes.Lost;
    }
}

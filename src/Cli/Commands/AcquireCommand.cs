using System.CommandLine;
using System.Text.Json;
using LockActors.Cli.Backends;
using LockActors.Cli.Processes;
using LockActors.Wire;

namespace LockActors.Cli.Commands;

/// <summary>lockctl acquire: acquires a lock and leaves it held until it is released or expires.</summary>
internal static class AcquireCommand
{
    private static readonly TimeSpan ReleaseTimeout = TimeSpan.FromSeconds(5);

    public static Command Create(CommonOptions common)
    {
        var key = CommonOptions.Key();
        var ttl = CommonOptions.Ttl();
        var wait = CommonOptions.Wait();
        var holder = CommonOptions.Holder();
        var scope = common.Scope();
        var mode = new ModeOptions();
        var command = new Command(
            "acquire",
            "Acquires a lock and prints its lease and fencing token. It is held until it is released or its TTL ends. "
            + "In a shell, eval \"$(lockctl acquire KEY)\" sets them, so that lockctl release KEY finds the lease.")
        {
            key, ttl, wait, holder, scope,
        };
        mode.AddTo(command);
        command.SetAction((parsed, cancelled) =>
        {
            var (kind, limit, permits) = mode.Read(parsed);
            return RunAsync(
                common.Session,
                common.Backend.ServerOf(parsed),
                parsed.GetValue(common.Json),
                parsed.GetValue(key),
                new LockRequest
                {
                    Id = RequestId.New(),
                    Ttl = parsed.GetValue(ttl),
                    Wait = parsed.GetValue(wait),
                    Holder = parsed.GetValue(holder),
                    ReentrancyScope = parsed.GetValue(scope),
                    Mode = kind,
                    Limit = limit,
                    AllowMixedLimits = mode.AllowsMixedLimits(parsed),
                    Permits = permits,
                },
                CommonOptions.IsGiven(parsed, wait),
                CommonOptions.IsGiven(parsed, ttl));
        });
        return command;
    }

    private static async Task<int> RunAsync(
        Session session, string? server, bool json, LockKey key, LockRequest request, bool isWaitAsked, bool hasTtl)
    {
        var backend = new ServerBackend(session, server, request.Wait);
        await using var disposal = backend.ConfigureAwait(false);
        var service = backend.Service;
        var signals = session.Signals;
        AcquireReply reply;
        try
        {
            request = request with
            {
                Wait = await backend.ConnectAsync(request.Wait, isWaitAsked, signals.Ended).ConfigureAwait(false),
            };
            using var progress = WaitProgress.Begin(session, backend, () => key, request.Holder, request.Wait);
            reply = await TtlRejection.SendAsync(
                request.Ttl,
                hasTtl,
                ttl => service.AcquireAsync(key, request with { Ttl = ttl }, signals.Ended),
                static reply => reply.Violation).ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (signals.Ended.IsCancellationRequested)
        {
            // The service has taken the request out of the queue.
            return ExitCodes.Signal + signals.Last;
        }

        if (reply.Outcome == LockOutcome.Rejected)
        {
            throw new LockRejectedException(key, reply.Violation!);
        }

        if (reply.Outcome == LockOutcome.Unavailable)
        {
            throw new LockUnavailableException(key, reply.Cause?.TrimEnd('.'));
        }

        var answer = AcquireAnswer.Of(reply, request.Id, session.Time.Monotonic());
        if (reply.IsGranted)
        {
            return await HandOverAsync(session, service, json, answer, reply.Grant, request.Id).ConfigureAwait(false);
        }

        if (json)
        {
            Output.Write(session.Output, json, answer, WireJson.Default.AcquireAnswer, "");
        }

        throw await HolderLookup.ExplainTimeoutAsync(service, key, request.Wait, session.Time, isFirst: true)
            .ConfigureAwait(false);
    }

    /// <summary>Prints the lease. If printing fails, no client knows the lease, so it is released.</summary>
    private static async Task<int> HandOverAsync(
        Session session, ILockService service, bool json, AcquireAnswer answer, LockGrant grant, RequestId request)
    {
        try
        {
            // Scripts read the first two lines. A shell that evaluates all four passes the lease to release and renew.
            session.HandOver(json
                ? JsonSerializer.Serialize(answer, WireJson.Default.AcquireAnswer)
                : $"LOCK_LEASE={answer.LeaseId}\nLOCK_TOKEN={answer.Token}\nLOCK_KEY={Quote(grant.Key.Value)}\n"
                    + "export LOCK_LEASE LOCK_TOKEN LOCK_KEY");
            return ExitCodes.Ok;
        }
        catch (IOException)
        {
            async Task<bool> ReleaseAsync()
            {
                var reply = await service.ReleaseAsync(grant.Key, grant.LeaseId, request).ConfigureAwait(false);
                return reply.Outcome != ReleaseOutcome.Unavailable;
            }

            var isReleased = await new BestEffortRetry(session.Time, ReleaseTimeout)
                .RunAsync(ReleaseAsync, static _ => { }).ConfigureAwait(false);
            session.Say(isReleased
                ? $"lock '{grant.Key}' was released, because its lease could not be printed"
                : $"the release of lock '{grant.Key}' was not answered; its lease expires within "
                    + DurationText.Show(grant.Ttl));

            if (session.IsOutputGone)
            {
                return ExitCodes.Signal + Libc.SigPipe;
            }

            throw;
        }
    }

    /// <summary>Quotes a key for the shell, because it may contain shell syntax.</summary>
    private static string Quote(string text) => $"'{text.Replace("'", "'\\''", StringComparison.Ordinal)}'";
}

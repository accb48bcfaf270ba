using LockActors.Contracts;

namespace LockActors.Client.Orleans;

/// <summary>Renews leases over Orleans: a single one at its lock grain, and several in one call of a renewal
/// grain. Such a batch belongs to no caller. A lease that the call filters reject in it is renewed alone.</summary>
/// <remarks>So one holder's ended request cannot fail the renewals of other holders.</remarks>
internal sealed class OrleansRenewer(OrleansTransport transport, TimeProvider time)
{
    private const int MostRenewals = 500;

    /// <summary>A batch waits for a lease that is renewed alone for this part (1/12) of its shortest TTL.</summary>
    private const int PatiencePart = 12;

    private static readonly TimeSpan AloneFor = TimeSpan.FromMinutes(1);

    private readonly RenewalSender _sender = new(transport, time);

    /// <summary>Whether the call filters admit a batch.</summary>
    private readonly SuspendableFeature _batches = new(time);

    public int MaxRenewals => _sender.HasRenewalGrains && _batches.IsAvailable ? MostRenewals : 1;

    /// <param name="sent">When the call was sent, from which the validity counts.</param>
    public static RenewReply Read(RenewResult result, TimeSpan sent) => new(
        result.Outcome,
        result.ValidFor,
        sent,
        result.Reason,
        FailureDetails.ViolationOf(result.Field, result.Message, result.Details),
        result.Field is null ? result.Message : null)
    {
        MayKeep = result.MayKeep,
        Token = new(result.Token),
        IsUpgradeable = result.IsUpgradeable,
        IsOverloaded = result.Details is { IsOverloaded: true },
    };

    public async ValueTask<RenewReply> RenewAsync(LeaseRenewal renewal, CancellationToken cancellationToken)
    {
        var sent = time.Monotonic();
        var (result, cause) = await transport.CallAsync(
            LockCall.Of(_sender.SendAsync, renewal), renewal.Key, cancellationToken);
        OrleansCallerContext.Current?.Silo = result?.Silo;
        return result is null ? new(RenewOutcome.Unavailable, Cause: cause) : Read(result, sent);
    }

    public async ValueTask<IReadOnlyList<RenewReply>> RenewManyAsync(
        IReadOnlyList<LeaseRenewal> renewals, CancellationToken cancellationToken)
    {
        ArgumentOutOfRangeException.ThrowIfGreaterThan(renewals.Count, MostRenewals);
        if (renewals.Count == 0)
        {
            return [];
        }

        var sent = time.Monotonic();
        var batched = renewals.Select(renewal => !(sent < ContextOf(renewal)?.RenewsAloneUntil)).ToArray();
        RenewCall[] calls = [.. renewals.Where((_, at) => batched[at]).Select(renewal => CallOf(renewal, sent))];

        // An application that calls this method itself is the caller of the batch.
        var isShared = renewals.Any(static renewal => renewal.Context is not null);
        RenewResult[]? results;
        try
        {
            results = calls.Length == 0
                ? []
                : await (isShared ? SendSharedAsync(calls, renewals[0].Context?.Silo) : _sender.SendBatchAsync(calls))
                    .Observed().WaitAsync(cancellationToken).ConfigureAwait(false);
        }
        catch (Exception error) when (!cancellationToken.IsCancellationRequested)
        {
            return [.. Enumerable.Repeat(Unavailable(error), renewals.Count)];
        }

        var next = 0;
        var replies = await CollectAsync(
            [.. renewals.Select((renewal, at) => FinishAsync(renewal, batched[at] ? results?[next++] : null, sent))],
            renewals.Min(static renewal => renewal.Ttl) / PatiencePart,
            cancellationToken).ConfigureAwait(false);
        if (results is null && isShared && Array.Exists(replies, static reply => reply.Outcome == RenewOutcome.Renewed))
        {
            _ = CheckBatchesAsync().Observed();
        }

        return replies;
    }

    private static OrleansCallerContext? ContextOf(LeaseRenewal renewal) => renewal.Context as OrleansCallerContext;

    private static RenewCall CallOf(LeaseRenewal renewal, TimeSpan now) => RenewalSender.CallOf(
        renewal, ContextOf(renewal) is { StartsEmpty: false } context ? context.Entries : null, now);

    private static RenewReply Unavailable(Exception error) =>
        new(RenewOutcome.Unavailable, Cause: GrainCallErrors.CauseOf(error));

    private Task<RenewResult[]?> SendSharedAsync(RenewCall[] calls, string? silo) =>
        EmptyCallContext.Run(batch => _sender.SendBatchAsync(batch, silo), calls);

    /// <summary>Reads a lease's result, or renews it alone. A failure affects only its own reply.</summary>
    /// <param name="result">Null if the lease was not in the batch, or the whole batch was rejected.</param>
    private async Task<RenewReply> FinishAsync(LeaseRenewal renewal, RenewResult? result, TimeSpan sent)
    {
        var context = ContextOf(renewal);
        if (result is { WasFiltered: false })
        {
            context?.Silo = result.Silo ?? context.Silo;
            context?.NoteAttempt(hasFailed: result.Outcome == RenewOutcome.Unavailable);
            return Read(result, sent);
        }

        try
        {
            var reply = await context.Call(one => RenewAsync(one, CancellationToken.None), renewal)
                .ConfigureAwait(false);
            if (result is not null && reply.Outcome == RenewOutcome.Renewed && context is { StartsEmpty: false })
            {
                context.RenewsAloneUntil = sent + AloneFor;
            }

            return reply;
        }
        catch (Exception error)
        {
            return Unavailable(error);
        }
    }

    /// <summary>Waits for a limited time, so that one lock that hangs does not cost other holders theirs.</summary>
    private async Task<RenewReply[]> CollectAsync(
        Task<RenewReply>[] replies, TimeSpan patience, CancellationToken cancellationToken)
    {
        await Task.WhenAny(replies).WaitAsync(cancellationToken).ConfigureAwait(false);
        await ((Task)Task.WhenAll(replies))
            .WaitAsync(new TimeSpan(Math.Clamp(patience.Ticks, 0, TimeSpan.TicksPerHour)), time, cancellationToken)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        cancellationToken.ThrowIfCancellationRequested();
        return Array.ConvertAll(replies, static reply => reply.IsCompletedSuccessfully
            ? reply.Result
            : new(RenewOutcome.Unavailable, Cause: "the lock grain did not answer in time"));
    }

    /// <summary>Stops batching for a minute if the filters also reject an empty batch. Otherwise a passing fault or one
    /// holder's entry has failed the batch, which must not multiply the messages of all holders.</summary>
    private async Task CheckBatchesAsync()
    {
        if (MaxRenewals > 1 && await SendSharedAsync([], silo: null).ConfigureAwait(false) is null)
        {
            _batches.Suspend();
        }
    }
}

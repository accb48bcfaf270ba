using LockActors.Contracts;

namespace LockActors.Client.Orleans;

/// <summary>Undoes what a paused silo does when it resumes, and runs the calls of an acquire that a standby has served.
/// </summary>
/// <remarks>The lock would otherwise stay blocked for the confirm window. Only a silo that does not make late grants
/// provisional would block it for the whole TTL.</remarks>
internal sealed class RepeatedCalls(OrleansTransport transport, LockKey key)
{
    private const int MaxAttempts = 3;

    private readonly TaskCompletionSource<Guid[]> _used = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public void Add(AcquireCall call, Task<AcquireResult> answer) => _ = UndoAsync(call, answer).Observed();

    /// <summary>Reports that the request will not be made again. Until then, a poll may still get any late grant.
    /// </summary>
    /// <param name="used">The leases that its caller may have.</param>
    public void OnRequestEnded(params Guid[] used) => _used.TrySetResult(used);

    /// <summary>Tells the grain to skip the request, and not to count its timeout a second time. A
    /// cancellation would also release the standby's grant, if the grain has loaded that.</summary>
    public async Task DetachAsync(AcquireCall call)
    {
        var grain = transport.GrainOf(key);
        ServedElsewhereEncoding.Mark(call.RequestId, transport.FeaturesOf(grain));
        await grain.DetachAsync(call.RequestId, call.Ask).ConfigureAwait(false);
    }

    private async Task UndoAsync(AcquireCall call, Task<AcquireResult> answer)
    {
        var late = await AnswerOfAsync(call, answer).ConfigureAwait(false);
        var used = await _used.Task.ConfigureAwait(false);
        if (late.IsGranted && !used.Contains(late.Grant.LeaseId))
        {
            await transport.GrainOf(key).ReleaseAsync(late.Grant.LeaseId, call.RequestId).ConfigureAwait(false);
        }
        else if (late.Outcome == LockOutcome.Queued)
        {
            await DetachAsync(call).ConfigureAwait(false);
        }
    }

    /// <summary>Orleans discards an answer after its response timeout, but the silo still runs the call. So the call is
    /// made again, and gets the same grant. An upgrade has no lease of its own to release.</summary>
    private async Task<AcquireResult> AnswerOfAsync(AcquireCall call, Task<AcquireResult> answer)
    {
        try
        {
            return await answer.ConfigureAwait(false);
        }
        catch (TimeoutException) when (call.Raises == Guid.Empty)
        {
            await _used.Task.ConfigureAwait(false);

            // The request id finds the grant. A re-entry would renew a lease whose holders may all have left.
            var probe = call with { Scope = Guid.Empty, ReentrantOwner = null };
            return await AskAgainAsync(probe with { Wait = default, WaitedFor = default, Hold = default })
                .ConfigureAwait(false);
        }
    }

    /// <summary>Resends a timed-out acquire, up to three times, to learn whether it was granted. A call that overtakes
    /// the late one is answered as queued, and the late one gets the grant. A grain whose standby is just returning the
    /// key can be unavailable, and its silo can pause again.</summary>
    private async Task<AcquireResult> AskAgainAsync(AcquireCall call)
    {
        var grain = transport.GrainOf(key);
        ServedElsewhereEncoding.Mark(call.RequestId, transport.FeaturesOf(grain));
        var wasQueued = false;
        for (var attempt = 1; ; attempt++)
        {
            if (!wasQueued)
            {
                await UntilNothingIsSilentAsync(grain).ConfigureAwait(false);
            }

            try
            {
                var result = await grain.AcquireAsync(call).ConfigureAwait(false);
                if (attempt == MaxAttempts || result.Outcome is not (LockOutcome.Queued or LockOutcome.Unavailable))
                {
                    return result;
                }

                wasQueued = result.Outcome == LockOutcome.Queued;
            }
            catch (Exception error) when (attempt < MaxAttempts && GrainCallErrors.IsOutage(error))
            {
                wasQueued = false;
            }
        }
    }

    private async Task UntilNothingIsSilentAsync(ILockGrain grain)
    {
        if (transport.RouterOf(grain) is not { } router)
        {
            return;
        }

        do
        {
            await router.SurveyAsync().ConfigureAwait(false);
            transport.ThrowIfClosed();
        }
        while (router.Detour is not null);
    }
}

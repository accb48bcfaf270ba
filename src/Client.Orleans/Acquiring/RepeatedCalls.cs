using LockActors.Contracts;

namespace LockActors.Client.Orleans;

/// <summary>Undoes what a paused silo does when it resumes, and runs the calls of an acquire that a standby has served.
/// </summary>
internal sealed class RepeatedCalls(OrleansTransport transport, LockKey key)
{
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
        ServedElsewhereEncoding.Mark(call.RequestId);
        await transport.GrainOf(key).DetachAsync(call.RequestId, call.Ask).ConfigureAwait(false);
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
    /// made again once nothing is silent, and gets the same grant. An upgrade has no lease of its own to release.
    /// </summary>
    private async Task<AcquireResult> AnswerOfAsync(AcquireCall call, Task<AcquireResult> answer)
    {
        try
        {
            return await answer.ConfigureAwait(false);
        }
        catch (TimeoutException) when (call.Raises == Guid.Empty)
        {
            await _used.Task.ConfigureAwait(false);
            var grain = transport.GrainOf(key);
            while (transport.RouterOf(grain) is { View: not null } router)
            {
                await router.SurveyAsync().ConfigureAwait(false);
                transport.ThrowIfClosed();
            }

            ServedElsewhereEncoding.Mark(call.RequestId);
            return await grain.AcquireAsync(call with { Wait = default, WaitedFor = default, Hold = default })
                .ConfigureAwait(false);
        }
    }
}

using LockActors.Contracts;
using LockActors.Monitoring;

namespace LockActors.Client.Orleans;

/// <summary>A revoke over Orleans. As with an <see cref="OrleansRelease"/>, its standby finds no lease if the silo has
/// run the call and paused before it answered.</summary>
internal sealed class OrleansRevoke(FencingToken? token, RevokeNote note)
{
    private Task<RevokeOutcome>? _firstAttempt;

    public LockCall<ILockGrain, OrleansRevoke, RevokeOutcome> Call =>
        new(static (grain, it) => it.SendAsync(grain), this)
        {
            // Without a token, a second revoke would end the next holder's lease.
            MayRunTwice = token is not null,
            OnRetriedElsewhere = static (it, late) => it._firstAttempt ??= late,
        };

    /// <summary>Waits for the first attempt if the last one has found no lease.</summary>
    public async Task<RevokeOutcome> SettleAsync(Task<RevokeOutcome> lastAttempt, TimeProvider time)
    {
        var outcome = await lastAttempt.ConfigureAwait(false);
        if (outcome != RevokeOutcome.NotHeld || _firstAttempt is not { } first)
        {
            return outcome;
        }

        await ((Task)first).WaitAsync(OrleansRelease.Patience, time)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return first is { IsCompletedSuccessfully: true, Result: RevokeOutcome.Revoked }
            ? RevokeOutcome.Revoked
            : outcome;
    }

    private ValueTask<RevokeOutcome> SendAsync(ILockGrain grain) =>
        grain.RevokeAsync(token?.Value, note.By, note.Reason);
}

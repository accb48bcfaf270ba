using LockActors.Contracts;
using LockActors.Engine;

namespace LockActors.Simulation.Swarm;

/// <summary>A lease that its <see cref="ProtocolCaller"/> renews by itself.</summary>
internal sealed class HeldProtocolLease(
    ProtocolCaller caller, Claim claim, AcquireCall call, GrantNotice grant, TimeSpan sentAt) : HeldLock(caller, claim)
{
    private GrantNotice _grant = grant;
    private TimeSpan _validUntil = EndOfValidity(sentAt, grant.ValidFor);
    private bool _isUpgraded;
    private bool _isOver;

    public override long Token => _grant.Token;

    public override TimeSpan ValidFor => _isOver ? TimeSpan.Zero : TimeMath.Later(_validUntil, Now) - Now;

    /// <summary>The caller has no signal but its own clock.</summary>
    public override bool IsLossSignalled => true;

    private TimeSpan Now => Caller.Node.Monotonic();

    private ProtocolCaller Protocol => (ProtocolCaller)Caller;

    /// <summary>Repeats the acquire, as a caller does that has missed its answer, and then renews the lease.</summary>
    public async Task KeepAsync()
    {
        await Caller.CatchAsync(async () =>
        {
            var repeated = await Protocol.RetryAsync(
                RepeatAsync,
                static result => result.Outcome == LockOutcome.Unavailable);
            if (ValidFor > TimeSpan.Zero && Claim.Reader is null && Claim.Mode == call.Mode)
            {
                Checker.OnRepeated(Claim, repeated.Grant?.LeaseId == _grant.LeaseId, $"{repeated.Outcome}");
            }
        });
        while (ValidFor > TimeSpan.FromMilliseconds(100))
        {
            await Task.Delay(ValidFor / 3, Caller.Node);
            await Caller.CatchAsync(RenewAsync);
        }
    }

    protected override async Task<bool> UpgradeAsync(TimeSpan wait, CancellationToken cancellationToken)
    {
        var upgrade = call with { RequestId = RequestId.New().Value, Raises = _grant.LeaseId, Wait = wait };
        if (ValidFor == TimeSpan.Zero)
        {
            throw new OperationCanceledException();
        }

        if (await Protocol.PollAsync(upgrade, cancellationToken) is not var (writer, upgradeSentAt))
        {
            return false;
        }

        _grant = writer;
        _isUpgraded = true;
        _validUntil = EndOfValidity(upgradeSentAt, writer.ValidFor);
        return true;
    }

    protected override async Task<bool> SendReleaseAsync()
    {
        _isOver = true;
        var request = Claim.Reader is null ? call.RequestId : (Guid?)null;
        var result = await Protocol.RetryAsync(
            () => Protocol.LockGrain.ReleaseAsync(_grant.LeaseId, request),
            static result => result.Outcome == ReleaseOutcome.Unavailable);
        return result.Outcome == ReleaseOutcome.Released;
    }

    private static TimeSpan EndOfValidity(TimeSpan sentAt, TimeSpan validFor) =>
        sentAt + (validFor * 0.99) - TimeSpan.FromMilliseconds(2);

    /// <summary>A caller that is done with its lock stops repeating the request, which may have been forgotten.
    /// </summary>
    private ValueTask<AcquireResult> RepeatAsync() => ValidFor > TimeSpan.Zero
        ? Protocol.LockGrain.AcquireAsync(call with { Hold = ProtocolCaller.LongPoll })
        : throw new OperationCanceledException();

    private async Task RenewAsync()
    {
        var renewedAt = Now;
        if (ValidFor == TimeSpan.Zero)
        {
            return;
        }

        var isWriter = _isUpgraded;
        var result = await Protocol.RetryAsync(
            () => Protocol.LockGrain.RenewAsync(_grant.LeaseId, call.Ttl),
            static result => result.Outcome == RenewOutcome.Unavailable);
        if (result.Outcome != RenewOutcome.Renewed || (isWriter && result.IsUpgradeable))
        {
            _isOver = true;
        }
        else if (ValidFor > TimeSpan.Zero)
        {
            // A renewal never shortens a lease.
            _validUntil = TimeMath.Later(_validUntil, EndOfValidity(renewedAt, result.ValidFor));
        }
    }
}

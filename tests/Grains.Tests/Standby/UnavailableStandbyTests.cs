using System.Reflection;
using LockActors.Client.Orleans;
using LockActors.Contracts;
using LockActors.TestKit;
using NSubstitute;
using NSubstitute.Extensions;

namespace LockActors.Grains.Tests;

/// <summary>The router has resent an acquire to a standby, which cannot reach the store. The silent grain may have
/// written a lease for it, and may never answer.</summary>
public sealed class UnavailableStandbyTests
{
    /// <summary>Only a lock client never repeats its request.</summary>
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Acquire_ThatEndsUnavailable_IsCancelledOnlyForALockClient(bool isLockClient)
    {
        var request = new LockRequest { Id = RequestId.New(), IsInProcess = isLockClient };
        var clock = new SimClock();
        var grain = DispatchProxy.Create<ILockGrain, DelegatingProxy>();
        var grains = Substitute.For<IGrainFactory>();
        grains.ReturnsForAll(grain);
        using var service = new OrleansLockService(grains, time: clock);
        using var transport = new OrleansTransport(grains, new(), clock);
        var acquire = new OrleansAcquire(service, transport, Some.Key, request, clock);
        var isCancelled = false;
        ((DelegatingProxy)grain).Send = (method, arguments) =>
        {
            switch (arguments)
            {
                case [AcquireCall]:
                    acquire.OnRetriedElsewhere(new TaskCompletionSource<AcquireResult>().Task);
                    return new ValueTask<AcquireResult>(new AcquireResult { Outcome = LockOutcome.Unavailable });
                case [Guid id] when id == request.Id.Value:
                    isCancelled = true;
                    return new ValueTask<CancelOutcome>(CancelOutcome.Cancelled);
                case var _ when method.ReturnType == typeof(ValueTask):
                    return ValueTask.CompletedTask;
                default:
                    return new ValueTask<CancelOutcome>(CancelOutcome.Unknown);
            }
        };

        var reply = await acquire.RunAsync(CancellationToken.None).Soon();

        Assert.Equal((LockOutcome.Unavailable, isLockClient), (reply.Outcome, isCancelled));
    }
}

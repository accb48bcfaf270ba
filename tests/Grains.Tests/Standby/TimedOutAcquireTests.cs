using LockActors.Client.Orleans;
using LockActors.Contracts;
using LockActors.TestKit;
using NSubstitute;
using NSubstitute.Extensions;

namespace LockActors.Grains.Tests;

/// <summary>Orleans has timed out an acquire at a silent silo, long after a standby has served its request.</summary>
public sealed class TimedOutAcquireTests
{
    /// <summary>A re-entry would renew a lease whose holders may all have left.</summary>
    [Fact]
    public async Task Acquire_ThatIsResentToFindALateGrant_CannotReenterItsScope()
    {
        var resent = new TaskCompletionSource<AcquireCall>();
        var grain = Substitute.For<ILockGrain>();
        grain.ReturnsForAll(asked =>
        {
            resent.TrySetResult(asked.Arg<AcquireCall>());
            return ValueTask.FromResult(new AcquireResult { Outcome = LockOutcome.Busy });
        });
        var grains = Substitute.For<IGrainFactory>();
        grains.ReturnsForAll(grain);
        using var transport = new OrleansTransport(grains, new(), new SimClock());
        var calls = new RepeatedCalls(transport, Some.Key);
        var call = new AcquireCall { RequestId = Guid.NewGuid(), Scope = Guid.NewGuid(), ReentrantOwner = "a" };

        calls.Add(call, Task.FromException<AcquireResult>(new TimeoutException()));
        calls.OnRequestEnded();

        var probe = await resent.Task.Soon();
        Assert.Equal((call.RequestId, Guid.Empty, null), (probe.RequestId, probe.Scope, probe.ReentrantOwner));
    }
}

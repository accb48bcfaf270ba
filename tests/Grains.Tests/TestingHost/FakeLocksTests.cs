using LockActors.Client;
using LockActors.Contracts;
using LockActors.TestingHost;
using LockActors.TestKit;
using NSubstitute;

namespace LockActors.Grains.Tests;

/// <summary>Unit tests of code that takes a lock, without a cluster.</summary>
public sealed class FakeLocksTests : IDisposable
{
    private readonly FakeLocks _locks = new(new SimClock());
    private readonly ILockGrain _grain;

    public FakeLocksTests()
    {
        var grains = Substitute.For<IGrainFactory>();
        grains.GetGrain<ILockGrain>(Arg.Any<string>()).Returns(call => _locks.GetGrain(call.ArgAt<string>(0)));
        _grain = grains.GetGrain<ILockGrain>("orders/42");
    }

    public void Dispose() => _locks.Dispose();

    [Fact]
    public async Task Acquire_WithAnotherLimitAndAllowMixedLimits_IsGranted()
    {
        await using var old = await _grain.AcquireAsync(new AcquireOptions { Limit = 1 });

        await using var raised = await _grain.TryAcquireAsync(new() { Limit = 2, AllowMixedLimits = true });

        Assert.NotNull(raised);
    }

    [Fact]
    public async Task Acquire_ExcludesOtherCallersUntilTheHandleIsDisposedOf()
    {
        var first = await _grain.AcquireAsync(TimeSpan.FromSeconds(10));
        Assert.Null(await _locks.Client.TryAcquireAsync("orders/42"));
        var waiting = _grain.AcquireAsync().AsTask();

        await first.DisposeAsync();
        var second = await waiting.Soon();

        Assert.True(second.FencingToken > first.FencingToken);
        Assert.True(await _locks.IsHeldAsync("orders/42"));
        await second.DisposeAsync();
        Assert.False(await _locks.IsHeldAsync("orders/42"));
        Assert.Equal([first, second], _locks.Handles);
    }

    [Fact]
    public void Grain_HasTheIdentityOfAGrainReference()
    {
        Assert.Equal("orders/42", _grain.GetPrimaryKeyString());
        Assert.Equal(_grain.GetGrainId(), _locks.GetGrain("orders/42").GetGrainId());
        Assert.Same(_grain, _grain.AsReference<ILockGrain>());
    }

    [Fact]
    public async Task Refuse_FailsTriesAndWaitsAtOnceUntilItIsRestored()
    {
        _locks.Refuse("orders/42");

        Assert.Null(await _grain.TryAcquireAsync());
        await Assert.ThrowsAsync<LockTimeoutException>(() => _grain.AcquireAsync().Soon());
        await Assert.ThrowsAsync<LockTimeoutException>(() => _grain.AcquireAsync(TimeSpan.FromSeconds(0.5)).Soon());
        Assert.NotNull(await _locks.Client.TryAcquireAsync("orders/43"));
        _locks.Restore("orders/42");
        Assert.NotNull(await _grain.TryAcquireAsync());
    }

    [Fact]
    public async Task MakeUnavailable_FailsAcquiresRenewalsAndResumes()
    {
        var handle = await _grain.AcquireAsync();
        var saved = await handle.SaveAsync();

        _locks.MakeUnavailable("orders/42");

        await Assert.ThrowsAsync<LockUnavailableException>(() => _grain.AcquireAsync().Soon());
        await Assert.ThrowsAsync<LockUnavailableException>(async () => await handle.RenewAsync());
        await Assert.ThrowsAsync<LockUnavailableException>(() => _grain.TryResumeAsync(saved).Soon());
    }

    [Fact]
    public async Task Lose_CancelsTheWorkAndFreesTheLock()
    {
        var run = _locks.Client.RunAsync(
            "orders/42", static (_, lost) => new TaskCompletionSource().Task.WaitAsync(lost));

        await _locks.LoseAsync("orders/42");

        Assert.True(_locks.Handles[0].LostToken.IsCancellationRequested);
        Assert.Equal(EndReason.Revoked, (await Assert.ThrowsAsync<LockLostException>(run.Soon)).Reason);
        await Assert.ThrowsAsync<InvalidOperationException>(() => _locks.LoseAsync("orders/42"));
    }

    [Fact]
    public async Task GrainProtocol_UsesTheSameLock()
    {
        var call = new AcquireCall { Holder = "ann" };
        var grant = (await _grain.AcquireAsync(call)).Grant!;
        var waiter = new AcquireCall { Wait = TimeSpan.FromSeconds(10) };

        Assert.Null(await _grain.TryAcquireAsync());
        Assert.Equal(LockOutcome.Queued, (await _grain.AcquireAsync(waiter).Soon()).Outcome);
        Assert.Equal(CancelOutcome.Cancelled, await _grain.CancelAsync(waiter.RequestId));
        Assert.Equal("ann", (await _grain.DescribeAsync())!.Holder!.Name);
        Assert.Equal(RenewOutcome.Renewed, (await _grain.RenewAsync(grant.LeaseId, call.Ttl)).Outcome);
        Assert.Equal(ReleaseOutcome.Released, (await _grain.ReleaseAsync(grant.LeaseId)).Outcome);
    }

    [Fact]
    public async Task Acquire_OnAMockOrOnNull_PointsToTheFake()
    {
        foreach (var grain in new[] { Substitute.For<ILockGrain>(), null! })
        {
            var error = await Assert.ThrowsAnyAsync<ArgumentException>(async () => await grain.AcquireAsync());

            Assert.Contains("FakeLocks.GetGrain", error.Message, StringComparison.Ordinal);
        }
    }

    [Fact]
    public async Task Lose_ReachesEveryHandle_HoweverItWasObtained()
    {
        var shared = new AcquireOptions { Mode = LockMode.Shared };
        var first = await _grain.AcquireAsync(shared);
        var saved = await first.SaveAsync();
        ILockHandle?[] handles =
        [
            first,
            await _grain.TryAcquireAsync(shared),
            await _grain.TryResumeAsync(saved),
            await _locks.Client.AcquireAsync("orders/42", shared),
            await _locks.Client.TryAcquireAsync("orders/42", shared),
            await _locks.Client.TryResumeAsync(saved),
        ];
        Assert.Equal<ILockHandle?>(handles, _locks.Handles);
        await using var set = await _locks.Client.AcquireAllAsync([first.Key], shared);

        await _locks.LoseAsync("orders/42");

        Assert.Equal(handles.Length + 1, _locks.Handles.Count(static one => one.LostToken.IsCancellationRequested));
    }

    [Fact]
    public async Task Resume_Twice_RenamesTheHolderAndReleasesOnce()
    {
        var saved = await (await _grain.AcquireAsync()).DetachAsync();
        var one = await _grain.TryResumeAsync(saved);
        var other = await _grain.TryResumeAsync(saved, new() { Holder = "bob" });
        var name = (await _grain.DescribeAsync())!.Holder!.Name;

        Assert.Equal(("bob", true, false), (name, await one!.ReleaseAsync(), await other!.ReleaseAsync()));
    }
}

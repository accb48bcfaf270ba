using LockActors.Client;
using LockActors.Client.Orleans;
using LockActors.Contracts;
using LockActors.TestKit;
using static LockActors.Grains.Tests.PausingCluster;

namespace LockActors.Grains.Tests;

/// <summary>A silo runs a release or a revoke and pauses before it answers, so that its standby finds no lease.
/// </summary>
[Trait(TestLength.Name, TestLength.Medium)]
public sealed class RepeatedReleaseTests : IAsyncLifetime
{
    private TaskCompletionSource _lateAnswer = new();
    private TaskCompletionSource _standbyAnswer = new();
    private string _pausingMethod = nameof(ILockGrain.ReleaseAsync);
    private bool _pausesAtNextCall;

    private PausingCluster Cluster { get; } = new();

    public Task InitializeAsync() => Task.CompletedTask;

    public Task DisposeAsync() => Cluster.DisposeAsync().AsTask();

    [RedisTheory]
    [InlineData(LockMode.Exclusive, false)]
    [InlineData(LockMode.Shared, false)]
    [InlineData(LockMode.Exclusive, true)]
    public async Task Release_OfAHandle_ReturnsWhatThePausedSiloHasFound(LockMode mode, bool isRevoked)
    {
        using var service = await StartAsync();
        await using var client = new LockClient(service, time: new SimClock());

        var release = await RepeatAsync(async key =>
        {
            var handle = await client.AcquireAsync(key, new() { Mode = mode, Ttl = Ttl });
            if (isRevoked)
            {
                await service.RevokeAsync(key);
            }

            return await handle.ReleaseAsync();
        });
        _lateAnswer.SetResult();

        Assert.Equal(!isRevoked, await release.WaitAsync(Patience));
    }

    [RedisFact]
    public async Task Release_ThroughTheService_ReturnsWhatThePausedSiloHasFound()
    {
        using var service = await StartAsync();

        var release = await RepeatAsync(async key =>
        {
            var request = Request();
            var taken = await service.AcquireAsync(key, request);
            return await service.ReleaseAsync(key, taken.Grant!.LeaseId, request.Id);
        });
        _lateAnswer.SetResult();

        Assert.Equal(new(ReleaseOutcome.Released), await release.WaitAsync(Patience));
    }

    /// <summary>This is how a lock server sees the retry of an HTTP client.</summary>
    [RedisTheory]
    [InlineData(LockMode.Exclusive, false)]
    [InlineData(LockMode.Shared, false)]
    [InlineData(LockMode.Semaphore, false)]
    [InlineData(LockMode.Exclusive, true)]
    public async Task Release_ThatItsCallerRepeats_ReturnsWhatThePausedSiloHasFound(LockMode mode, bool isRevoked)
    {
        using var service = await StartAsync();

        var repeat = await RepeatAsync(async key =>
        {
            var lease = (await service.AcquireAsync(key, Request(mode))).Grant!.LeaseId;
            if (isRevoked)
            {
                await service.RevokeAsync(key);
            }

            _ = service.ReleaseAsync(key, lease).AsTask().Observed();
            await Cluster.UntilSwitchedAsync();
            return await service.ReleaseAsync(key, lease);
        });
        _lateAnswer.SetResult();
        await Cluster.ResumeAsync();

        var reply = await repeat.WaitAsync(Patience);
        Assert.Equal(
            isRevoked ? (ReleaseOutcome.NotHeld, false) : (ReleaseOutcome.Released, true),
            (reply.Outcome, reply.IsRepeated));
    }

    [RedisTheory]
    [InlineData(false, RevokeOutcome.Revoked)]
    [InlineData(true, RevokeOutcome.NotHeld)]
    public async Task Revoke_WithAToken_ReturnsWhatThePausedSiloHasFound(bool isReleased, RevokeOutcome outcome)
    {
        _pausingMethod = nameof(ILockGrain.RevokeAsync);
        using var service = await StartAsync();

        var revoke = await RepeatAsync(async key =>
        {
            var grant = (await service.AcquireAsync(key, Request())).Grant!;
            if (isReleased)
            {
                await service.ReleaseAsync(key, grant.LeaseId);
            }

            return await service.RevokeAsync(key, grant.Token);
        });
        _lateAnswer.SetResult();

        Assert.Equal(outcome, await revoke.WaitAsync(Patience));
    }

    [RedisFact]
    public async Task Dispose_OfAHandle_DoesNotWaitForThePausedSilo()
    {
        using var service = await StartAsync();
        await using var client = new LockClient(service, time: new SimClock());

        var disposal = await RepeatAsync(async key =>
        {
            var handle = await client.AcquireAsync(key, new() { Ttl = Ttl });
            await handle.DisposeAsync();
            return handle;
        });

        Assert.False((await disposal.WaitAsync(Patience)).IsHeld);
    }

    private async Task<OrleansLockService> StartAsync()
    {
        Cluster.ClientFilter = FilterAsync;
        await Cluster.StartAsync();
        return new(Cluster.Client, time: new SimClock());
    }

    /// <summary>Uses a lock of the first silo, and returns when a standby has answered its release. A busy machine may
    /// switch too late for the call to be repeated, so this can take several pauses.</summary>
    private async Task<Task<T>> RepeatAsync<T>(Func<LockKey, Task<T>> use)
    {
        Task<T>? work = null;
        await Poll.UntilAsync(
            async () =>
            {
                _lateAnswer.SetResult();
                await Cluster.ResumeAsync();
                LockKey key = $"{Guid.NewGuid()}";
                await Cluster.Service.ReleaseAsync(key, await Cluster.TakeOnAsync(0, key));
                (_lateAnswer, _standbyAnswer, _pausesAtNextCall) = (new(), new(), true);
                work = use(key);
                await _standbyAnswer.Task.WaitAsync(Patience / 10)
                    .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
                return _standbyAnswer.Task.IsCompleted;
            },
            "the repeated release",
            Patience);
        return work!;
    }

    private async Task FilterAsync(IOutgoingGrainCallContext call)
    {
        await call.Invoke();
        if (call.MethodName != _pausingMethod)
        {
            return;
        }

        if (Interlocked.Exchange(ref _pausesAtNextCall, false))
        {
            Cluster.Pause();
            await _lateAnswer.Task;
        }
        else
        {
            _standbyAnswer.TrySetResult();
        }
    }
}

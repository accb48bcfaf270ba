using LockActors.Client;
using LockActors.Client.Orleans;
using LockActors.Contracts;
using LockActors.TestKit;
using Orleans.Core.Internal;

namespace LockActors.Grains.Tests;

/// <summary>Clients of a cluster that keep their leases. Their clocks and the silo's stand still, so nothing that takes
/// time helps out.</summary>
public sealed class CachedLeaseTests(OneSilo silo) : IClassFixture<OneSilo>, IDisposable
{
    private static readonly AcquireOptions Keeping = new() { KeepIdle = TimeSpan.FromSeconds(1) };

    private readonly LockKey _key = $"kept/{Guid.NewGuid():N}";
    private readonly OrleansLockService _service = new(silo.Grains, time: new SimClock());
    private readonly OrleansLockService _otherService = new(silo.Grains, time: new SimClock());

    public void Dispose()
    {
        _service.Dispose();
        _otherService.Dispose();
    }

    [Fact]
    public async Task Lease_IsTakenAgain_UntilAnotherClientWantsIt()
    {
        await using var client = NewClient(_service);
        await using var other = NewClient(_otherService);
        var first = await client.AcquireAsync(_key, Keeping);
        await first.ReleaseAsync();
        var second = await client.AcquireAsync(_key, Keeping);
        Assert.Equal(first.Token.Value + 1, second.Token.Value);
        await second.ReleaseAsync();
        Assert.True((await _service.GetAsync(_key)).Holder!.Kept);

        var third = await other.AcquireAsync(_key, Keeping).AsTask().Soon();
        Assert.True(third.Token.Value > second.Token.Value);
        Assert.True(third.IsHeld);
    }

    [Fact]
    public async Task Try_OfAnotherClient_GetsAnIdleLease()
    {
        await using var client = NewClient(_service);
        await using var other = NewClient(_otherService);
        await (await client.AcquireAsync(_key, Keeping)).ReleaseAsync();

        Assert.NotNull(await other.TryAcquireAsync(_key).AsTask().Soon());
    }

    [Fact]
    public async Task Holders_OfTwoClients_TakeTurns()
    {
        await using var client = NewClient(_service);
        await using var other = NewClient(_otherService);
        var (inside, last) = (0, 0L);
        await Task.WhenAll(WorkAsync(client), WorkAsync(client), WorkAsync(other), WorkAsync(other));

        async Task WorkAsync(LockClient client)
        {
            for (var i = 0; i < 100; i++)
            {
                await using var handle = await client.AcquireAsync(_key, Keeping).AsTask().Soon();
                Assert.Equal(1, Interlocked.Increment(ref inside));
                Assert.True(handle.Token.Value > last);
                last = handle.Token.Value;
                await Task.Yield();
                Interlocked.Decrement(ref inside);
            }
        }
    }

    [Fact]
    public async Task Lease_WhoseKeyMoves_IsStillRecalled()
    {
        await using var silos = await ThreeSilos.StartAsync();
        var grain = silos.Grains.GetGrain<ILockGrain>(_key.Value);
        var observer = new RecallObserver();
        var reference = silos.Grains.CreateObjectReference<ILockObserver>(observer);
        var held = await grain.AcquireAsync(new AcquireCall { Observer = reference, MayKeep = true });

        // A kept lease is short, and silos may take their time.
        await grain.RenewAsync(held.Grant!.LeaseId, TimeSpan.FromMinutes(5));
        var host = await HostAsync();

        // The key moves to another silo. MigrateOnIdle may choose this one again, and then does nothing.
        await grain.AsReference<IGrainManagementExtension>().DeactivateOnIdle();
        await Poll.UntilAsync(
            async () => await HostAsync() != host, "the key lives elsewhere", TimeSpan.FromMinutes(1));

        await grain.AcquireAsync(new AcquireCall { Wait = TimeSpan.FromHours(1) });
        Assert.Equal(held.Grant.LeaseId, await observer.Recalled.Soon());

        async Task<string?> HostAsync() => (await grain.DescribeAsync())!.Member;
    }

    /// <summary>Observers that were written before leases could be kept have no method for recalls.</summary>
    [Fact]
    public async Task Recall_OfAnObserverThatKnowsNone_IsIgnored()
    {
        var grain = silo.Grains.GetGrain<ILockGrain>(_key.Value);
        var observer = new GrantsAlone();
        var reference = silo.Grains.CreateObjectReference<ILockObserver>(observer);
        var held = await grain.AcquireAsync(new AcquireCall { Observer = reference, MayKeep = true });
        Assert.True(held.Grant!.MayKeep);
        var next = new AcquireCall { Observer = reference, Wait = TimeSpan.FromHours(1) };
        Assert.Equal(LockOutcome.Queued, (await grain.AcquireAsync(next)).Outcome);

        await grain.ReleaseAsync(held.Grant.LeaseId);
        Assert.Equal(next.RequestId, (await observer.Granted.Task.Soon()).RequestId);
    }

    private static LockClient NewClient(OrleansLockService service) => new(service, time: new SimClock());

    private sealed class GrantsAlone : ILockObserver
    {
        public TaskCompletionSource<GrantNotice> Granted { get; } =
            new(TaskCreationOptions.RunContinuationsAsynchronously);

        public ValueTask OnGrantedAsync(GrantNotice notice)
        {
            Granted.TrySetResult(notice);
            return ValueTask.CompletedTask;
        }
    }
}

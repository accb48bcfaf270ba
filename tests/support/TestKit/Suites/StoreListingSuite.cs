using LockActors.Actors;
using Xunit;

namespace LockActors.TestKit;

/// <summary>Lists with <see cref="LockQuery.IncludeStore"/>, where several lock services share one store.</summary>
public abstract class StoreListingSuite : IAsyncLifetime
{
    private static readonly TimeSpan Ttl = TimeSpan.FromMinutes(5);
    private static readonly LockQuery All = new() { IncludeStore = true };

    private readonly List<LocalLockService> _services = [];

    /// <summary>Whether the store has a wait queue and shared leases. A quorum has neither.</summary>
    protected virtual bool HasQueueAndReaders => true;

    public virtual Task InitializeAsync() => Task.CompletedTask;

    public virtual Task DisposeAsync()
    {
        _services.ForEach(static service => service.Dispose());
        return Task.CompletedTask;
    }

    [SkippableFact]
    public async Task List_OfALeaseOfAnotherProcess_ShowsItOnlyWhenAsked()
    {
        var here = Start();
        var own = await TakeAsync(here, "a", "me");
        var other = await TakeAsync(Start(), "b{1}%7B*", "worker|7");

        var plain = await here.ListAsync(new LockQuery());
        var page = await here.ListAsync(All);

        Assert.Equal(["a"], KeysOf(plain));
        Assert.Equal(
            [("a", "me", own.Token, false), ("b{1}%7B*", "worker|7", other.Token, true)],
            page.Locks.Select(static found =>
                (found.Key.Value, found.Holder!.Name, found.Holder.Token, found.IsHeldElsewhere)));
        Assert.InRange(page.Locks[1].Holder!.ExpiresIn, Ttl / 2, Ttl * 1.1);
        Assert.Null(page.StoreProblem);
        Assert.Null(page.StoreScanAge);
        Assert.Equal(1, here.ActorCount);
    }

    /// <summary>The listing of an API key's prefix relies on this, for its own locks and for those in the store.
    /// </summary>
    [SkippableTheory]
    [InlineData("a_/")]
    [InlineData("a%/")]
    [InlineData("a*/")]
    [InlineData("a?/")]
    [InlineData("[a]b/")]
    public async Task List_WithAPrefix_LeavesOutItsNearMisses(string prefix)
    {
        var there = Start();
        foreach (var key in new[] { prefix, prefix.ToUpperInvariant(), prefix[..^1], $"x{prefix}", "ab/", "a/" })
        {
            await TakeAsync(there, $"{key}k");
        }

        foreach (var service in new[] { there, Start() })
        {
            var page = await service.ListAsync(All with { Prefix = prefix, Count = true });
            Assert.Equal(($"{prefix}k", 1), (Assert.Single(KeysOf(page)), page.Total));
        }
    }

    [SkippableFact]
    public async Task List_AfterALookAndAReleaseElsewhere_NoLongerShowsTheLock()
    {
        var here = Start();
        var there = Start();
        var grant = await TakeAsync(there, "k");
        Assert.True((await here.GetAsync("k")).IsHeldElsewhere);
        Assert.True(Assert.Single((await here.ListAsync(All)).Locks).IsHeldElsewhere);

        await there.ReleaseAsync("k", grant.LeaseId);

        Assert.Empty((await here.ListAsync(All)).Locks);
    }

    [SkippableFact]
    public async Task List_InPagesWithAFilter_HasEachLockOnceAndCountsAll()
    {
        var here = Start();
        var there = Start();
        string[] keys = [.. Enumerable.Range(0, 1100).Select(static number => $"p/{number:D4}")];
        await Task.WhenAll(keys.Select((key, at) => TakeAsync(at % 3 == 0 ? here : there, key, $"h{at % 2}")));
        await TakeAsync(there, "q", "h1");
        var query = All with { Prefix = "p/", Holder = "H1", Limit = 300, Count = true };

        var first = await here.ListAsync(query);
        var second = await here.ListAsync(query with { After = first.Next! });

        Assert.Equal(keys.Where(static (_, at) => at % 2 == 1), [.. KeysOf(first), .. KeysOf(second)]);
        Assert.Equal((550, 550), (first.Total, second.Total));
        Assert.Null(second.Next);
    }

    [SkippableFact]
    public async Task Revoke_WithTheListedToken_EndsTheLeaseOfTheOtherProcess()
    {
        var here = Start();
        var there = Start();
        var grant = await TakeAsync(there, "k");
        var listed = Assert.Single((await here.ListAsync(All)).Locks);

        Assert.Equal(RevokeOutcome.Revoked, await here.RevokeAsync("k", listed.Holder!.Token));

        Assert.Equal(RenewOutcome.Lost, (await there.RenewAsync("k", grant.LeaseId, Ttl)).Outcome);
        Assert.Empty((await here.ListAsync(All)).Locks);
    }

    [SkippableFact]
    public async Task List_OfALockThatProcessesWaitFor_CountsEachOtherProcessOnce()
    {
        Skip.IfNot(HasQueueAndReaders, "A quorum has no wait queue.");
        var holding = Start();
        var waiting = Start();
        var looking = Start();
        await TakeAsync(holding, "k");
        using var cancellation = new CancellationTokenSource();
        Task[] waits = [WaitAsync(waiting), WaitAsync(waiting), WaitAsync(Start())];

        await UntilAsync(looking, processes: 2, waiters: 2);
        await UntilAsync(holding, processes: 2, waiters: 2);
        await UntilAsync(waiting, processes: 1, waiters: 3);

        await cancellation.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => Task.WhenAll(waits));

        Task WaitAsync(LocalLockService service) =>
            service.AcquireAsync("k", Request() with { Wait = Ttl }, cancellation.Token).AsTask();

        // A process that the machine does not run for a while leaves the queue, and comes back.
        static Task UntilAsync(LocalLockService service, int processes, int waiters) => Poll.UntilAsync(
            async () => (await service.ListAsync(All)).Locks is [{ LongestWait: not null } found]
                && (found.WaitingProcesses, found.WaiterCount) == (processes, waiters),
            $"{processes} other processes among {waiters} waiters",
            TimeSpan.FromMinutes(1));
    }

    [SkippableTheory]
    [InlineData(LockMode.Shared)]
    [InlineData(LockMode.Semaphore)]
    public async Task List_OfASharedLock_CountsTheHoldersOfAllProcesses(LockMode mode)
    {
        Skip.IfNot(HasQueueAndReaders, "A quorum has no shared leases.");
        var here = Start();
        var request = Request() with { Mode = mode };
        request = mode == LockMode.Semaphore ? request with { Limit = 9 } : request;
        foreach (var service in new[] { here, here, Start() })
        {
            Assert.True((await service.AcquireAsync("k", request with { Id = RequestId.New() })).IsGranted);
        }

        var own = Assert.Single((await here.ListAsync(All)).Locks);
        var other = Assert.Single((await Start().ListAsync(All)).Locks);

        Assert.Equal((3, mode, false), (own.HolderCount, own.Holder!.Mode, own.IsHeldElsewhere));
        Assert.Equal((2, mode, true), (other.HolderCount, other.Holder!.Mode, other.IsHeldElsewhere));
    }

    /// <summary>Opens the store once more, as another process would.</summary>
    protected abstract ILeaseStore OpenStore();

    private static IEnumerable<string> KeysOf(LockPage page) => page.Locks.Select(static found => found.Key.Value);

    private static LockRequest Request() => new() { Id = RequestId.New(), Ttl = Ttl };

    private static async Task<LockGrant> TakeAsync(LocalLockService service, LockKey key, string holder = "holder")
    {
        var reply = await service.AcquireAsync(key, Request() with { Holder = holder, Wait = Ttl });
        Assert.Equal(LockOutcome.Granted, reply.Outcome);
        return reply.Grant!;
    }

    private LocalLockService Start()
    {
        _services.Add(new(new() { Store = OpenStore() }, LivedTimeProvider.Instance));
        return _services[^1];
    }
}

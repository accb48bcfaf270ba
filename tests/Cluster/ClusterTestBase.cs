using LockActors.TestKit;

namespace LockActors.Cluster;

/// <summary>What the tests of a cluster have in common. Each begins with a cluster that is whole, and names its keys by
/// itself.</summary>
/// <param name="fixture">The cluster.</param>
public abstract class ClusterTestBase(SilosOnRedis fixture) : IAsyncLifetime
{
    private protected const int SiloCount = SilosOnRedis.SiloCount;

    /// <summary>Of leases whose end a test waits for.</summary>
    private protected static readonly TimeSpan Ttl = TimeSpan.FromSeconds(4);

    /// <summary>Of all other leases: nearly the longest that the cluster allows.</summary>
    private protected static readonly TimeSpan LongTtl = TimeSpan.FromSeconds(55);

    /// <summary>For a busy machine, on which a silo takes half a minute to start.</summary>
    private protected static readonly TimeSpan Long = TimeSpan.FromMinutes(5);

    /// <summary>More than two readings of <see cref="Client.ILockHandle.ValidUntil"/> differ without a
    /// renewal.</summary>
    private protected static readonly TimeSpan Moment = TimeSpan.FromMilliseconds(500);

    private int _keys;

    private protected LocalCluster Cluster => fixture.Cluster;

    private protected ClusterClient App => fixture.App;

    private protected ClusterClient OtherApp => fixture.OtherApp;

    /// <summary>What the names of this test's keys begin with.</summary>
    private protected string Prefix { get; } = $"{Guid.NewGuid():N}/";

    public Task InitializeAsync() => fixture.RestoreAsync();

    public Task DisposeAsync() => Task.CompletedTask;

    private protected LockKey NewKey() => $"{Prefix}{++_keys}";

    private protected static LockRequest Request(TimeSpan wait, TimeSpan? ttl = null) =>
        new() { Id = RequestId.New(), Ttl = ttl ?? LongTtl, Wait = wait };

    /// <summary>Acquires a free lock. The request may wait, since a grain's first call is slow on a busy machine.
    /// </summary>
    private protected async Task<LockGrant> GrantedAsync(LockKey key, TimeSpan? ttl = null)
    {
        var reply = await App.Service.AcquireAsync(key, Request(Long, ttl));
        Assert.Equal(LockOutcome.Granted, reply.Outcome);
        return reply.Grant!;
    }

    private protected async Task<SupervisedSilo> HostOfAsync(LockKey key)
    {
        SupervisedSilo? host = null;
        await Poll.UntilAsync(
            async () => (host = await App.HostOfAsync(key, Cluster.Silos)) is not null, $"a host of {key}", Long);
        return host!;
    }

    private protected static HolderName WaiterName(int number) => HolderName.Parse($"waiter-{number}");

    /// <summary>Waiters of the other application, in order.</summary>
    private protected async Task<List<Task<AcquireReply>>> QueueAsync(LockKey key, int count, TimeSpan? ttl = null)
    {
        var waiters = new List<Task<AcquireReply>>();
        for (var i = 1; i <= count; i++)
        {
            waiters.Add(
                OtherApp.Service.AcquireAsync(key, Request(Long, ttl) with { Holder = WaiterName(i) }).AsTask());
            await Poll.UntilAsync(
                async () => (await App.Service.GetAsync(key)).WaiterCount == i, $"{i} waiters", Long);
        }

        return waiters;
    }

    /// <summary>Each waiter gets the lock when the one before it lets go, with a higher token.</summary>
    private protected async Task ServeInOrderAsync(LockKey key, LockGrant holder, List<Task<AcquireReply>> waiters)
    {
        foreach (var waiter in waiters)
        {
            if (waiter.IsCompleted)
            {
                Assert.Fail(
                    $"waiter {waiters.IndexOf(waiter)} was answered {await waiter} while {holder} held the lock, at "
                    + $"{History.Now()}; {Cluster.Tails}");
            }

            Assert.Equal(ReleaseOutcome.Released, (await App.Service.ReleaseAsync(key, holder.LeaseId)).Outcome);
            var next = (await waiter.WaitAsync(Long)).Grant!;
            Assert.True(next.Token > holder.Token);
            holder = next;
        }

        Assert.Equal(ReleaseOutcome.Released, (await App.Service.ReleaseAsync(key, holder.LeaseId)).Outcome);
    }

    /// <summary>Calls the service until it answers for certain, as its users do.</summary>
    private protected async Task<RenewReply> RenewAsync(LockKey key, LeaseId lease)
    {
        var reply = new RenewReply(RenewOutcome.Unavailable);
        await Poll.UntilAsync(
            async () => (reply = await App.Service.RenewAsync(key, lease, LongTtl)).Outcome != RenewOutcome.Unavailable,
            () => $"a renewal to be answered; {Cluster.Tails}",
            Long);
        return reply;
    }

    private protected async Task NothingIsLeftAsync() => await Poll.UntilAsync(
        async () =>
        {
            var page = await App.Service.ListAsync(new LockQuery { Prefix = Prefix, Limit = LockQuery.MaxLimit });
            return page.Unreachable.Count == 0 && page.Locks.All(found => found is { State: LockState.Free });
        },
        "nothing to be left behind",
        Long);
}

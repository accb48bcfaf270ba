using System.Buffers;
using System.Collections.Concurrent;
using System.Text;
using System.Text.Json.Nodes;
using LockActors.Client.Orleans;
using LockActors.Contracts;
using LockActors.TestKit;
using NSubstitute;

namespace LockActors.Grains.Tests;

/// <summary>What silos of earlier releases send and answer. A call filter makes a silo answer as they do.</summary>
[Trait(TestLength.Name, TestLength.Medium)]
public sealed class EarlierSiloTests
{
    [Fact]
    public async Task Grain_ThatMigratesFromRelease02_KeepsItsHolderAndItsQueue()
    {
        var state = Substitute.For<IRehydrationContext>();
        state.TryGetBytes("lockactors.state", out _).Returns(static call =>
        {
            call[1] = new ReadOnlySequence<byte>(Encoding.UTF8.GetBytes(StoredData.Read("58d0167", "moved-key.json")));
            return true;
        });
        var context = Substitute.For<IGrainContext>();
        context.GrainId.Returns(GrainId.Create("lock", "moved"));
        context.Address.Returns(new GrainAddress());
        var clock = new SimClock();
        var grain = new LockGrain(
            context, SiloServices.Create(Substitute.For<IGrainRuntime>(), clock, new SharedLeaseStore(clock)));

        grain.OnRehydrate(state);
        await grain.OnActivateAsync(default);

        var found = (await grain.DescribeAsync())!;
        Assert.Equal(("worker-1", 2), (found.Holder!.Name, found.Holder.HoldCount));
        Assert.Equal(["worker-2", "worker-3"], found.Waiters.Select(static waiter => waiter.Name));
    }

    /// <summary>A silo of the first release lets calls with the same owner re-enter a lock, and shows that owner.
    /// </summary>
    [Fact]
    public async Task Acquire_SendsAnOwnerThatOnlyItsScopeHas()
    {
        var owners = new ConcurrentDictionary<string, string?>();
        await using var cluster = await StartAsync(call =>
        {
            if (call.Request.GetArgumentCount() == 1 && call.Request.GetArgument(0) is AcquireCall acquire)
            {
                owners[$"{call.TargetId.Key}"] = acquire.ReentrantOwner;
            }

            return call.Invoke();
        });
        using var service = new OrleansLockService(cluster.Client, time: StoppedClock());

        foreach (var key in new[] { "a1", "a2", "b1", "none" })
        {
            var scope = key == "none" ? default : Some.Scope(key);
            await service.AcquireAsync(key, Some.LockRequest(1, holder: "me") with { ReentrancyScope = scope });
        }

        Assert.Equal(owners["a1"], owners["a2"]);
        Assert.NotEqual(owners["a1"], owners["b1"]);
        Assert.DoesNotContain(Some.Scope("a").Reveal(), owners["a1"], StringComparison.Ordinal);
        Assert.Null(owners["none"]);
    }

    [Fact]
    public async Task List_ByWaiterAtASiloThatIgnoresTheFilter_ShowsNoneOfItsLocks()
    {
        await using var cluster = await StartAsync(static call =>
        {
            if (call.Request.GetArgumentCount() == 1 && call.Request.GetArgument(0) is LockQueryView query)
            {
                call.Request.SetArgument(0, query with { Waiter = "" });
            }

            return call.Invoke();
        });
        using var service = new OrleansLockService(cluster.Client, time: StoppedClock());
        await cluster.Client.GetGrain<ILockGrain>("k").AcquireAsync(new AcquireCall { Ttl = TimeSpan.FromMinutes(9) });

        Assert.Single((await service.ListAsync(new())).Locks);
        Assert.Empty((await service.ListAsync(new() { Waiter = "bob" })).Locks);
    }

    [Fact]
    public async Task Contention_WhereEverySiloIgnoresTheRequest_NamesTheReleaseThatItNeeds()
    {
        await using var cluster = await StartAsync(static call =>
        {
            RequestContext.Remove("lockactors.contention");
            return call.Invoke();
        });

        var error = await Assert.ThrowsAsync<LockUnavailableException>(
            async () => await new OrleansLockMonitor(cluster.Client, StoppedClock()).ContentionAsync());

        Assert.Contains("no silo of release 0.7 or later", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Contention_WhereEverySiloIsSlow_DoesNotBlameTheirRelease()
    {
        await using var cluster = await StartAsync(static call =>
            RequestContext.Get("lockactors.contention") is null ? call.Invoke() : throw new TimeoutException());

        var error = await Assert.ThrowsAsync<LockUnavailableException>(
            async () => await new OrleansLockMonitor(cluster.Client, StoppedClock()).ContentionAsync());

        Assert.Contains("no silo has answered in time", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Contention_OfASiloOfRelease07_ListsItAsOutdated()
    {
        await using var cluster = await StartAsync(static async call =>
        {
            await call.Invoke();
            if (ContentionEncoding.Current is not null && call.Result is byte[] json)
            {
                var report = JsonNode.Parse(json)!.AsObject();
                report.Remove("hasFailures");
                call.Result = Encoding.UTF8.GetBytes(report.ToJsonString());
            }
        });

        var report = await new OrleansLockMonitor(cluster.Client, StoppedClock()).ContentionAsync();

        Assert.Equal([$"{cluster.Silos[0].SiloAddress}"], report.Outdated);
        Assert.Null(report.Unreachable);
    }

    [Fact]
    public async Task DeadlockSearch_AtASiloWithoutItsInterface_FindsNoDeadlock()
    {
        await using var cluster = await StartAsync(static call =>
            call.InterfaceMethod.DeclaringType == typeof(ILockWaitsGrain)
                ? throw new NotSupportedException()
                : call.Invoke());
        using var service = new OrleansLockService(cluster.Client, time: StoppedClock());
        var query = new DeadlockQuery
        {
            Request = RequestId.New(),
            AskedAt = TimeProvider.System.GetUtcNow(),
            Held = [new("held", LeaseId.New())],
        };

        Assert.Empty(await service.FindDeadlockAsync("awaited", query));
    }

    /// <summary>Release 0.6 reports the rejection of a call filter as an outage.</summary>
    [Fact]
    public void Renewal_DuringAnApparentOutage_TriesTheEmptyContextEveryThirdTime()
    {
        var context = OrleansCallerContext.Capture()!;

        var startsEmpty = Enumerable.Range(0, 6).Select(_ =>
        {
            context.NoteAttempt(hasFailed: true);
            return context.StartsEmpty;
        });

        Assert.Equal([false, true, false, false, true, false], startsEmpty.ToArray());
    }

    private static Task<ApplicationCluster> StartAsync(IncomingGrainCallFilterDelegate filter) =>
        ApplicationCluster.StartAsync([true], silo => silo.AddIncomingGrainCallFilter(filter));

    /// <summary>With it, a slow silo is not reported as unreachable.</summary>
    private static SimClock StoppedClock()
    {
        var clock = new SimClock();
        clock.StepWall(TimeProvider.System.GetUtcNow() - clock.GetUtcNow());
        return clock;
    }
}

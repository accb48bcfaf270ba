using LockActors.Client.Orleans;
using LockActors.Contracts;
using LockActors.Grains.Tests.StoredHolders;
using LockActors.TestKit;
using Microsoft.Extensions.DependencyInjection;
using Orleans.Configuration;
using static LockActors.Grains.Tests.PausingCluster;

namespace LockActors.Grains.Tests;

/// <summary>Other silos serve the keys of one that is silent, but still a member of the cluster.</summary>
[Trait(TestLength.Name, TestLength.Medium)]
public sealed class StandbyTests : IAsyncLifetime
{
    private const string Key = "k";

    private PausingCluster Cluster { get; } = new();

    private OrleansLockService Service => Cluster.Service;

    public Task InitializeAsync() => Task.CompletedTask;

    public Task DisposeAsync() => Cluster.DisposeAsync().AsTask();

    [RedisTheory]
    [InlineData(StoreKind.Redis, false)]
    [InlineData(StoreKind.Redis, true)]
    [InlineData(StoreKind.Redlock, false)]
    [InlineData(StoreKind.GrainStorage, false)]
    public async Task Locks_OfASilentSilo_AreServedInEveryModeAndReturn(StoreKind store, bool isCallerInSilo)
    {
        await Cluster.StartAsync(store);
        var grains = isCallerInSilo
            ? Cluster.GrainsOf(1)
            : Cluster.Client;
        using var service = new OrleansLockService(grains);
        var held = await Task.WhenAll(Enum.GetValues<LockMode>().Select(async mode =>
            new LeaseRenewal($"{mode}", await Cluster.TakeOnAsync(0, $"{mode}", Request(mode)), Ttl)));

        Cluster.Pause();

        var handles = await Task.WhenAll(Enumerable.Range(0, 20).Select(number =>
            grains.GetGrain<ILockGrain>($"new/{number}").AcquireAsync(Patience).AsTask()));
        await AssertHeldAsync();
        await Cluster.ResumeAsync();
        await AssertHeldAsync();
        await Task.WhenAll(handles.Select(static handle => handle.DisposeAsync().AsTask()));
        foreach (var (key, lease, _) in held)
        {
            Assert.Equal(ReleaseOutcome.Released, (await service.ReleaseAsync(key, lease)).Outcome);
            Assert.Equal(LockOutcome.Granted, (await service.AcquireAsync(key, Request())).Outcome);
        }

        async Task AssertHeldAsync()
        {
            await Poll.UntilAsync(
                async () => (await service.RenewManyAsync(held)).All(static one => one.Outcome == RenewOutcome.Renewed),
                "the renewals",
                Patience);
            foreach (var (key, _, _) in held)
            {
                var reply = await service.AcquireAsync(key, Request() with { Wait = TimeSpan.Zero });
                Assert.Equal(LockOutcome.Busy, reply.Outcome);
            }
        }
    }

    [RedisFact]
    public async Task Calls_BesideASilentGateway_ReachTheActorsOfTheirGrains()
    {
        await Cluster.StartAsync();
        var keys = Enumerable.Range(0, 30).Select(static number => (LockKey)$"k{number}").ToList();
        var leases = await Task.WhenAll(keys.Select(key => Cluster.TakeOnAsync(0, key)));
        await Task.WhenAll(keys.Select(key => Service.GetAsync(key).AsTask()));

        Cluster.PauseGateway();
        await Cluster.UntilSwitchedAsync();

        var replies = await Task.WhenAll(keys.Zip(leases, (key, id) => Service.RenewAsync(key, id, Ttl).AsTask()));
        Assert.All(replies, static reply => Assert.Equal(RenewOutcome.Renewed, reply.Outcome));
        Assert.Equal(0, Cluster.TableOf(1).Index.Count + Cluster.TableOf(2).Index.Count);
    }

    [RedisTheory]
    [InlineData(SiloStatus.Active, false, true)]
    [InlineData(SiloStatus.ShuttingDown, false, true)]
    [InlineData(SiloStatus.Joining, false, true)]
    [InlineData(SiloStatus.ShuttingDown, true, false)]
    public async Task Silo_ThatWasDeclaredDead_IsSilentWhileTheDirectoryBlocksItsKeys(
        SiloStatus last, bool hasShutDown, bool isSilent)
    {
        await Cluster.StartAsync(configure: static silo => silo.AddDistributedGrainDirectory()
            .Configure<GrainDirectoryOptions>(static directory => directory.RangeLeaseDuration = TimeSpan.FromDays(1)));
        var services = Cluster.Silos[1].ServiceProvider;
        var dead = await DieAsync(port: 1, last, hasShutDown);

        // The row of a silo is read in the background, so a later one shows that it has been.
        var later = await DieAsync(port: 2, SiloStatus.Joining, declaresItself: false);
        await UntilSilentAsync(isSilent ? dead : later);

        Assert.Equal(isSilent, services.GetRequiredService<CrashedSilos>().Blocked.Contains(dead));

        Task UntilSilentAsync(SiloAddress silo) => Poll.UntilAsync(
            async () => (await services.GetRequiredService<PeerSilos>().Health.CheckAsync()).Silent.Contains(silo),
            "the blocked silo",
            Patience);

        async Task<SiloAddress> DieAsync(int port, SiloStatus before, bool declaresItself)
        {
            var silo = SiloAddress.FromParsableString($"127.0.0.1:{port}@1");
            MembershipEntry row = new() { SiloAddress = silo, Status = SiloStatus.Dead, SiloName = "", HostName = "" };
            row.AddSuspector(declaresItself ? silo : Cluster.Silos[0].SiloAddress, DateTime.UnixEpoch);
            var table = services.GetRequiredService<IMembershipTable>();
            Assert.True(await table.InsertRowAsync(row, (await table.ReadAllAsync()).Version.Next()));
            services.GetRequiredService<CrashedSilos>().SiloStatusChangeNotification(silo, before);
            services.GetRequiredService<CrashedSilos>().SiloStatusChangeNotification(silo, SiloStatus.Dead);
            return silo;
        }
    }

    [RedisFact]
    public async Task Acquire_AfterADataLossThatOnlyTheSilentSiloCanRestore_IsNotGranted()
    {
        await Cluster.StartAsync();
        await Task.WhenAll(Enumerable.Range(0, 3).Select(silo => Cluster.TakeOnAsync(silo, $"k{silo}")));
        Cluster.Pause();
        await Cluster.UntilSwitchedAsync();
        var detour = Cluster.Router.Detour!;

        // A paused process restores nothing.
        Cluster.TableOf(0).Dispose();
        await Cluster.Masters[0].AskAsync("FLUSHALL");

        var acquire = LockCall.Of(static (grain, call) => grain.AcquireAsync(call), new AcquireCall());
        await Assert.ThrowsAsync<SiloUnavailableException>(
            () => acquire.SendAsync(detour, "k0", caller: default));
        await Poll.UntilAsync(
            () => Cluster.Router.Detour?.Cluster.UsesStandbys != true, "the end of the standbys", Patience);
    }

    [RedisTheory]
    [InlineData(0)]
    [InlineData(2)]
    public async Task Standbys_ThatASiloLacks_AreNotUsed(int silosWithStandbys)
    {
        Cluster.SilosWithStandbys = silosWithStandbys;

        await Cluster.StartAsync();

        Assert.Equal([0], Cluster.ReadyGaugeOf(0));
        var members = (await new OrleansLockMonitor(Cluster.Client, new SimClock()).ClusterAsync()).Members;
        Assert.Equal(3, members.Count(static member => member.IsStandbyReady == false));
        Assert.Equal(3 - silosWithStandbys, members.Count(static member => member.WhyNoStandby!.Contains("Disable")));
    }

    [RedisFact]
    public async Task Standbys_OfAHealthyCluster_AreReportedAsReady()
    {
        await Cluster.StartAsync();

        var members = (await new OrleansLockMonitor(Cluster.Client, new SimClock()).ClusterAsync()).Members;

        Assert.Equal(3, members.Count(static member => member is { IsStandbyReady: true, WhyNoStandby: null }));
        Assert.Equal([1], Cluster.ReadyGaugeOf(0));
    }

    [RedisTheory]
    [InlineData(1)]
    [InlineData(2)]
    public async Task Standbys_WhereASiloHasFoundAnotherStore_AreNotUsed(int finder)
    {
        await Cluster.StartAsync();
        var service = Cluster.GrainsOf(1)
            .GetGrain<ISiloStandbyGrain>(GrainId.Create(LockGrainTypes.SiloStandbyType, "0"));
        await Poll.UntilAsync(async () => await service.FindSilentSilosAsync() is not null, "standbys", Patience);

        Cluster.Silos[finder].ServiceProvider.GetRequiredService<StoreMismatches>()
            .Add(SiloAddress.Zero, "another prefix");

        await Poll.UntilAsync(async () => await service.FindSilentSilosAsync() is null, "the refusal", Patience);
    }

    [RedisFact]
    public async Task Standbys_ForASiloWhoseStoreWasNeverCompared_AreNotUsed()
    {
        Cluster.AwaitsComparison = false;
        await Cluster.StartAsync(configure: static silo => silo.AddIncomingGrainCallFilter(static call =>
            call.MethodName == nameof(ISiloSettingsGrain.FindLeaseAsync)
                ? throw new TimeoutException()
                : call.Invoke()));
        var service = Cluster.GrainsOf(1)
            .GetGrain<ISiloStandbyGrain>(GrainId.Create(LockGrainTypes.SiloStandbyType, "0"));
        await Poll.UntilAsync(async () => await service.FindSilentSilosAsync() is not null, "standbys", Patience);

        Cluster.Pause();

        await Poll.UntilAsync(async () => await service.FindSilentSilosAsync() is null, "the refusal", Patience);
    }

    [Theory]
    [InlineData(typeof(ILockGrain))]
    [InlineData(typeof(ILockWaitsGrain))]
    public void LockGrain_DeclaresTheMethodsThatFiltersSee(Type contract) => Assert.All(
        typeof(LockGrain).GetInterfaceMap(contract).TargetMethods,
        static method => Assert.Equal(typeof(LockGrain), method.DeclaringType));

    [RedisTheory]
    [InlineData(null, false)]
    [InlineData(LockOutcome.Queued, false)]
    [InlineData(LockOutcome.Unavailable, false)]
    [InlineData(LockOutcome.Granted, true)]
    public async Task Acquire_ThatThePausedSiloRunsAfterTheResponseTimeout_LeavesNoSecondGrant(
        LockOutcome? firstAnswer, bool isAnswerLost)
    {
        var timeout = new TaskCompletionSource();
        Cluster.ClientFilter = call => call.MethodName == nameof(ILockGrain.AcquireAsync) && !timeout.Task.IsCompleted
            ? Task.WhenAny(call.Invoke(), timeout.Task).Unwrap()
            : AnswerAsync(call);
        await Cluster.StartAsync();
        await Service.ReleaseAsync(Key, await Cluster.TakeOnAsync(0, Key));
        var before = Cluster.TableOf(0).Find(Key)!.Fence;
        Cluster.Pause();
        await Service.ReleaseAsync(Key, (await Service.AcquireAsync(Key, Request())).Grant!.LeaseId);

        timeout.SetException(new TimeoutException("Response did not arrive on time"));
        await Cluster.ResumeAsync();

        await Poll.UntilAsync(() => Cluster.TableOf(0).Get(Key).Fence > before, "the late grant", Patience);
        Assert.Equal(LockOutcome.Granted, (await Service.AcquireAsync(Key, Request())).Outcome);

        async Task AnswerAsync(IOutgoingGrainCallContext call)
        {
            await call.Invoke();
            if (firstAnswer is { } outcome && call.Result is AcquireResult result
                && call.Request.GetArgument(0) is AcquireCall { Wait.Ticks: 0 })
            {
                (call.Result, firstAnswer) = (result with { Outcome = outcome, Grant = null }, null);
                if (isAnswerLost)
                {
                    await timeout.Task;
                }
            }
        }
    }

    [RedisFact]
    public async Task Acquire_ThatThePausedSiloRunsLate_LeavesNoSecondGrant()
    {
        await Cluster.StartAsync();
        await Service.ReleaseAsync(Key, await Cluster.TakeOnAsync(0, Key));
        var before = Cluster.TableOf(0).Find(Key)!.Fence;
        Cluster.Pause();
        await Service.ReleaseAsync(Key, (await Service.AcquireAsync(Key, Request())).Grant!.LeaseId);

        await Cluster.ResumeAsync();

        await Poll.UntilAsync(() => Cluster.TableOf(0).Get(Key).Fence > before, "the late grant", Patience);
        Assert.Equal(LockOutcome.Granted, (await Service.AcquireAsync(Key, Request())).Outcome);
    }

    [RedisTheory]
    [InlineData(StoreKind.Redis, LockMode.Exclusive)]
    [InlineData(StoreKind.Redis, LockMode.Shared)]
    [InlineData(StoreKind.Redlock, LockMode.Semaphore)]
    [InlineData(StoreKind.GrainStorage, LockMode.Exclusive)]
    public async Task Grant_ThatIsUnconfirmedWhenItsKeyReturns_DoesNotBlockForItsTtl(StoreKind store, LockMode mode)
    {
        Cluster.ConfirmWindow = TimeSpan.FromSeconds(5);
        await Cluster.StartAsync(store);
        var held = await Cluster.TakeOnAsync(0, Key);
        Cluster.Pause();
        await Service.RenewAsync(Key, held, Ttl);
        var gone = await Service.AcquireAsync(Key, Request(mode) with { Hold = TimeSpan.Zero });
        Assert.Equal(LockOutcome.Queued, gone.Outcome);
        await Service.ReleaseAsync(Key, held);

        await Cluster.ResumeAsync();

        Assert.Equal(LockOutcome.Granted, (await Service.AcquireAsync(Key, Request())).Outcome);
    }

    [RedisTheory]
    [InlineData(StoreKind.Redis, LockMode.Exclusive)]
    [InlineData(StoreKind.Redlock, LockMode.Shared)]
    public async Task Grant_ThatAStandbyHasOnlyLoaded_IsNotConfirmedByTheReturnOfItsKey(StoreKind store, LockMode mode)
    {
        Cluster.ConfirmWindow = TimeSpan.FromSeconds(5);
        await Cluster.StartAsync(store);
        var held = await Cluster.TakeOnAsync(0, Key);
        await Service.AcquireAsync(Key, Request(mode) with { Hold = TimeSpan.Zero });
        await Service.ReleaseAsync(Key, held);

        await Cluster.Silos[1].ServiceProvider.GetRequiredService<StandbyActors>().Get(Key).DescribeAsync();
        await Cluster.ResumeAsync();

        Assert.Equal(LockOutcome.Granted, (await Service.AcquireAsync(Key, Request())).Outcome);
    }

    [RedisTheory]
    [InlineData(StoreKind.Redis)]
    [InlineData(StoreKind.Redlock)]
    [InlineData(StoreKind.GrainStorage)]
    public async Task Release_AtAStandby_AlsoFreesTheLockAtTheSiloThatResumes(StoreKind store)
    {
        await Cluster.StartAsync(store);
        var scoped = Request() with { ReentrancyScope = ReentrancyScope.New() };
        (string Key, LockRequest Request)[] holds =
        [
            .. Enum.GetValues<LockMode>().Select(static mode => ($"{mode}", Request(mode))),
            ("reentered", scoped),
            ("reentered", scoped with { Id = RequestId.New() }),
        ];
        var leases = await Task.WhenAll(holds.Select(hold => Cluster.TakeOnAsync(0, hold.Key, hold.Request)));
        Cluster.Pause();
        await Cluster.UntilSwitchedAsync();
        foreach (var ((key, request), lease) in holds.Zip(leases))
        {
            Assert.Equal(ReleaseOutcome.Released, (await Service.ReleaseAsync(key, lease, request.Id)).Outcome);
        }

        await Cluster.ResumeAsync();

        foreach (var key in holds.Select(static hold => hold.Key).Distinct())
        {
            Assert.Equal((key, LockOutcome.Granted), (key, (await Service.AcquireAsync(key, Request())).Outcome));
        }
    }

    [RedisFact]
    public async Task Release_WithoutItsHold_EndsOneHoldOfAReenteredLock()
    {
        await Cluster.StartAsync();
        var scope = ReentrancyScope.New();
        var lease = await Cluster.TakeOnAsync(0, Key, Request() with { ReentrancyScope = scope });
        await Cluster.TakeOnAsync(0, Key, Request() with { ReentrancyScope = scope });
        Cluster.Pause();

        var releasing = Service.ReleaseAsync(Key, lease).AsTask();
        await Cluster.UntilSwitchedAsync();
        await Service.GetAsync(Key);
        await Cluster.ResumeAsync();

        Assert.Equal(1, (await releasing).HoldsLeft);
        Assert.Single(Cluster.Calls, static call => call.Method == nameof(ILockGrain.ReleaseAsync));
    }

    /// <summary>A busy machine may switch too late for a call to be repeated, so the test takes several pauses.
    /// </summary>
    [RedisFact]
    public async Task Release_OfAHandleThatIsInFlight_IsRepeatedAtTheStandby()
    {
        await Cluster.StartAsync();

        await Poll.UntilAsync(
            async () =>
            {
                await Cluster.ResumeAsync();
                LockKey key = $"{Guid.NewGuid()}";
                var lease = await Cluster.TakeOnAsync(0, key);
                Cluster.Pause();
                Task release = OrleansCallerContext.Capture().Call(id => Service.ReleaseAsync(key, id), lease).AsTask();
                await release.WaitAsync(Patience / 10).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
                return Cluster.Calls.Any(static call => call is (true, nameof(ILockGrain.ReleaseAsync), _));
            },
            "the repeated release",
            Patience);
    }

    [RedisFact]
    public async Task Revoke_AtAStandby_IsNotUndoneByALateRenewal()
    {
        await Cluster.StartAsync();
        var lease = await Cluster.TakeOnAsync(0, Key);
        Cluster.Pause();
        var late = Cluster.Client.GetGrain<ILockGrain>(Key).RenewAsync(lease.ToBits(), Ttl).AsTask();
        await Cluster.UntilSwitchedAsync();

        Assert.Equal(RevokeOutcome.Revoked, await Service.RevokeAsync(Key));
        await Cluster.ResumeAsync();

        Assert.Equal(RenewOutcome.Lost, (await late).Outcome);
        Assert.Equal(LockOutcome.Granted, (await Service.AcquireAsync(Key, Request())).Outcome);
    }

    [RedisTheory]
    [InlineData(StoreKind.Redis)]
    [InlineData(StoreKind.Redlock)]
    [InlineData(StoreKind.GrainStorage)]
    public async Task Revoke_AtAStandby_EndsTheLeaseAtTheSiloThatResumes(StoreKind store)
    {
        await Cluster.StartAsync(store);
        var scoped = Request() with { ReentrancyScope = ReentrancyScope.New() };
        var confirmed = await Cluster.TakeOnAsync(0, "confirmed");
        await Cluster.TakeOnAsync(0, "reentered", scoped);
        await Cluster.TakeOnAsync(0, "reentered", scoped with { Id = RequestId.New() });
        await Cluster.TakeOnAsync(0, "free");
        Cluster.Pause();
        await Cluster.UntilSwitchedAsync();
        await Service.RevokeAsync("free");
        foreach (var key in new[] { "confirmed", "reentered" })
        {
            await Service.RevokeAsync(key);
            Assert.Equal(LockOutcome.Granted, (await Service.AcquireAsync(key, Request())).Outcome);
        }

        await Cluster.ResumeAsync();

        var again = scoped with { Id = RequestId.New(), Wait = TimeSpan.Zero };
        Assert.Null((await Service.AcquireAsync("reentered", again)).Grant);
        Assert.Equal(RenewOutcome.Lost, (await Service.ConfirmAsync("confirmed", confirmed)).Outcome);
        Assert.Equal(LockOutcome.Granted, (await Service.AcquireAsync("free", Request())).Outcome);
    }

    [RedisFact]
    public async Task Renewals_WhoseSiloIsKnown_NeedNoMessageForEachLease()
    {
        await Cluster.StartAsync();
        var held = await Task.WhenAll(Enumerable.Range(0, 9).Select(async number =>
            new LeaseRenewal($"k{number}", await Cluster.TakeOnAsync(number % 3, $"k{number}"), Ttl)
            {
                Context = OrleansCallerContext.Capture(),
            }));
        await Service.RenewManyAsync(held);
        Cluster.Calls.Clear();

        var batches = await Task.WhenAll(held.GroupBy(static renewal => renewal.Context!.Silo)
            .Select(batch => Service.RenewManyAsync([.. batch]).AsTask()));

        Assert.Equal([3, 3, 3], batches.Select(static batch => batch.Count(it => it.Outcome == RenewOutcome.Renewed)));
        Assert.Empty(Cluster.Calls);
    }

    [RedisFact]
    public async Task Renewals_ForASiloThatHasStopped_ReachTheirGrains()
    {
        await Cluster.StartAsync();
        LeaseRenewal[] held =
            [new(Key, await Cluster.TakeOnAsync(2, Key), Ttl) { Context = OrleansCallerContext.Capture() }];
        await Service.RenewManyAsync(held);
        await Service.RenewManyAsync(held);

        await Cluster.Silos[2].StopSiloAsync(stopGracefully: true);

        await Poll.UntilAsync(
            async () => await Service.RenewManyAsync(held) is [{ Outcome: RenewOutcome.Renewed }], "a reply", Patience);
        Assert.Contains(
            held[0].Context!.Silo, Cluster.Silos.Take(2).Select(static silo => silo.SiloAddress.ToParsableString()));
    }

    [RedisFact]
    public async Task Acquire_OnASlowStore_IsNotSentToAStandby()
    {
        await Cluster.StartAsync();
        await Cluster.Masters[0].FreezeAsync();

        var acquiring = Service.AcquireAsync(Key, Request()).AsTask();
        for (var surveys = 0; surveys < 4; surveys++)
        {
            await Cluster.Router.SurveyAsync();
        }

        await Cluster.Masters[0].ThawAsync();
        Assert.Equal(LockOutcome.Granted, (await acquiring).Outcome);
        Assert.All(Cluster.Calls, static call => Assert.False(call.IsAtStandby));
    }

    [RedisFact]
    public async Task Waiters_OfSeveralProcesses_MeetAtOneStandbyInTheirOrder()
    {
        await Cluster.StartAsync();
        using var first = new OrleansLockService(Cluster.GrainsOf(1));
        using var last = new OrleansLockService(Cluster.GrainsOf(2));
        var lease = await Cluster.TakeOnAsync(0, Key);
        var waiters = new[] { first, Service, last }.Select((service, at) => service.AcquireAsync(
            Key, Request() with { Wait = 2 * Patience, WaitedFor = (2 - at) * Patience / 4 }).AsTask()).ToList();
        await UntilAllWaitAsync();

        Cluster.Pause();
        Cluster.TableOf(0).Dispose();
        await Cluster.UntilSwitchedAsync();
        await UntilAllWaitAsync();

        foreach (var waiter in waiters)
        {
            await Service.ReleaseAsync(Key, lease);
            lease = (await waiter.WaitAsync(Patience)).Grant!.LeaseId;
        }

        Task UntilAllWaitAsync() => Poll.UntilAsync(
            async () => (await Service.GetAsync(Key)).Waiters.Count == 3, "three waiters", Patience);
    }

    [RedisFact]
    public async Task Dashboard_NamesTheSilentSiloAndListsTheLocksOfStandbys()
    {
        await Cluster.StartAsync();
        await Service.ReleaseAsync(Key, await Cluster.TakeOnAsync(0, Key));
        Cluster.Pause();
        await Service.AcquireAsync(Key, Request());
        var monitor = new OrleansLockMonitor(Cluster.Client, new SimClock());
        using var listing = new OrleansLockService(Cluster.Client, time: new SimClock());
        var silent = Cluster.Silos[0].SiloAddress.ToString();

        var members = (await monitor.ClusterAsync()).Members;
        var page = await listing.ListAsync(new());

        Assert.Equal(silent, Assert.Single(members, static member => !member.Answered).Address);
        Assert.Equal(Key, Assert.Single(page.Locks).Key.Value);
        Assert.NotEmpty((await monitor.ActivityAsync(Key)).Events);
        await Cluster.ResumeAsync();
        await Poll.UntilAsync(
            () => Cluster.Log.All.Any(static line => line.Contains("lock grains again")), "the return", Patience);
        Assert.Single(Cluster.Log.All, line => line.Contains($"no answer from silo {silent}"));
    }

    [RedisFact]
    public async Task GetGrain_ByTheNamespaceOfItsClass_FindsOnlyTheLockGrain()
    {
        await Cluster.StartAsync();

        var grain = Cluster.Client.GetGrain<ILockGrain>(Key, "LockActors.Grains");

        Assert.Equal(LockGrainTypes.LockType, grain.GetGrainId().Type);
    }
}

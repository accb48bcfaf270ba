using System.Collections.Concurrent;
using LockActors.Client.Orleans;
using LockActors.Contracts;
using LockActors.TestKit;
using Microsoft.Extensions.DependencyInjection;
using static LockActors.Grains.Tests.PausingCluster;

namespace LockActors.Grains.Tests;

/// <summary>Call filters judge the call of a standby as they judge that of the grain.</summary>
[Trait(TestLength.Name, TestLength.Medium)]
public sealed class StandbyFilterTests : IAsyncLifetime
{
    private const string Key = "k";

    private PausingCluster Cluster { get; } = new();

    private OrleansLockService Service => Cluster.Service;

    public Task InitializeAsync() => Task.CompletedTask;

    public Task DisposeAsync() => Cluster.DisposeAsync().AsTask();

    [RedisFact]
    public async Task Filters_ThatSelectByGrainType_AdmitAndRejectAtAStandby()
    {
        Cluster.ClientFilter = static call =>
        {
            RequestContext.Set("tenant", call.TargetId.Type == LockGrainTypes.LockType ? Key : "none");
            return call.Invoke();
        };
        await StartAsync(static call =>
            call.TargetId.Type != LockGrainTypes.LockType || $"{RequestContext.Get("tenant")}" == $"{call.TargetId.Key}"
                ? call.Invoke()
                : throw new UnauthorizedAccessException());
        Cluster.Pause();
        await Cluster.UntilSwitchedAsync();

        Assert.Equal(LockOutcome.Granted, (await Service.AcquireAsync(Key, Request())).Outcome);
        await Assert.ThrowsAsync<UnauthorizedAccessException>(() => Service.AcquireAsync("other", Request()).AsTask());
    }

    [RedisFact]
    public async Task Filters_AtAStandby_SeeWhatTheySeeAtTheGrain()
    {
        ConcurrentDictionary<object, bool> seen = new();
        await StartAsync(call =>
        {
            if (call.MethodName is nameof(ILockGrain.RenewAsync))
            {
                seen[(call.TargetId, call.TargetContext.GrainId, ((IAddressable)call.Grain).GetGrainId(),
                    call.Grain.GetType(), call.ImplementationMethod, call.InterfaceMethod, call.SourceId)] = true;
            }

            return call.Invoke();
        });
        var lease = await Cluster.TakeOnAsync(0, Key);
        await Cluster.Client.GetGrain<ILockGrain>(Key).RenewAsync(lease.ToBits(), Ttl);
        Cluster.Pause();
        await Cluster.UntilSwitchedAsync();

        Assert.Equal(RenewOutcome.Renewed, (await Service.RenewAsync(Key, lease, Ttl)).Outcome);

        Assert.Single(seen);
    }

    [RedisFact]
    public async Task Filters_AtAStandby_SeeTheCallingGrain()
    {
        await Cluster.StartAsync();
        await Cluster.TakeOnAsync(0, Key);
        await Cluster.TakeOnAsync(1, "caller");
        var caller = ((IGrainBase)Cluster.TableOf(1).Find("caller")!.Activation!).GrainContext;
        using var service = new OrleansLockService(Cluster.GrainsOf(1));
        Cluster.Pause();

        await Poll.UntilAsync(
            async () =>
            {
                var turn = new Task<Task>(() => service.ConfirmAsync(Key, LeaseId.New()).AsTask());
                caller.Scheduler.QueueTask(turn);
                await await turn;
                return Cluster.Calls.Contains((true, nameof(ILockGrain.ConfirmAsync), caller.GrainId));
            },
            "a standby call with its source",
            Patience);
    }

    [RedisFact]
    public async Task Filters_ThatDemandATenant_LeaveStandbysToCallersWithOne()
    {
        Cluster.ClientFilter = DemandTenant;
        await Cluster.StartAsync(configure: static silo =>
            silo.AddIncomingGrainCallFilter(DemandTenant).AddOutgoingGrainCallFilter(DemandTenant));
        RequestContext.Set("tenant", "shop");
        var lease = await Cluster.TakeOnAsync(0, Key);

        Cluster.Pause();
        await Cluster.UntilSwitchedAsync();

        Assert.Equal(RenewOutcome.Renewed, (await Service.RenewAsync(Key, lease, Ttl)).Outcome);
        RequestContext.Clear();
        await Assert.ThrowsAsync<UnauthorizedAccessException>(() => Service.AcquireAsync("other", Request()).AsTask());

        static Task DemandTenant(IGrainCallContext call) =>
            call.IsLockActorsCall() && RequestContext.Get("tenant") is null
                ? throw new UnauthorizedAccessException()
                : call.Invoke();
    }

    [RedisFact]
    public async Task Filters_OfARelayedCall_SeeItOnceFromItsCaller()
    {
        ConcurrentQueue<(GrainId? Source, Type Grain, string Entries)> seen = new();
        await StartAsync(call =>
        {
            if (call.MethodName is nameof(ILockGrain.RenewAsync))
            {
                seen.Enqueue((call.SourceId, call.Grain.GetType(), string.Join(',', RequestContext.Keys)));
            }

            return call.Invoke();
        });
        var lease = await Cluster.TakeOnAsync(0, Key);
        await Cluster.Client.GetGrain<ILockGrain>(Key).RenewAsync(lease.ToBits(), Ttl);
        Cluster.CutClient();
        await Cluster.UntilSwitchedAsync();

        RequestContext.Set(RelayedCall.SourceEntry, GrainId.Create("another", "caller"));
        await Service.RenewAsync(Key, lease, Ttl);

        Assert.Equal([seen.First(), seen.First()], seen);
    }

    [RedisFact]
    public async Task Filter_ThatRejectsACallAtStartup_DoesNotTurnStandbysOff()
    {
        var calls = 0;
        await StartAsync(call =>
            call.InterfaceMethod.DeclaringType == typeof(ISiloSettingsGrain) && Interlocked.Increment(ref calls) == 1
                ? throw new UnauthorizedAccessException()
                : call.Invoke());
        var lease = await Cluster.TakeOnAsync(0, Key);

        Cluster.Pause();
        await Cluster.UntilSwitchedAsync();

        Assert.Equal(RenewOutcome.Renewed, (await Service.RenewAsync(Key, lease, Ttl)).Outcome);
    }

    [RedisFact]
    public async Task Filter_ThatIsInsertedFirst_TurnsStandbysOff()
    {
        await Cluster.StartAsync(configure: static silo =>
            silo.Services.Insert(0, ServiceDescriptor.Singleton<IIncomingGrainCallFilter>(new PassingFilter())));

        Assert.False(Cluster.Silos[1].ServiceProvider.GetRequiredService<StandbyAdmission>().MayServe);
        Assert.Contains(Cluster.Log.All, static line => line.Contains("add it before AddLockGrains()"));
    }

    private Task StartAsync(IncomingGrainCallFilterDelegate filter) =>
        Cluster.StartAsync(configure: silo => silo.AddIncomingGrainCallFilter(filter));

    private sealed class PassingFilter : IIncomingGrainCallFilter
    {
        public Task Invoke(IIncomingGrainCallContext context) => context.Invoke();
    }
}

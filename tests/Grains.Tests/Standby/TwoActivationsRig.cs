using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Reflection;
using LockActors.Actors;
using LockActors.Client.Orleans;
using LockActors.Contracts;
using LockActors.Engine;
using LockActors.TestKit;
using Microsoft.Extensions.Options;
using NSubstitute;
using NSubstitute.Extensions;
using Orleans.Configuration;

namespace LockActors.Grains.Tests;

/// <summary>The Orleans transport, a lock's grain and its standby on one owned clock, without Orleans' runtime. While
/// the grain is paused, the standby answers each call, and the grain runs its acquires when it resumes.</summary>
internal sealed class TwoActivationsRig : IDisposable
{
    public const string Key = "k";

    private readonly List<LockGrainServices> _silos = [];
    private readonly ConcurrentQueue<AcquireCall> _delayed = new();
    private readonly TaskCompletionSource _listening = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource _detached = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly Activation _grain;
    private readonly int _members;
    private readonly bool _isDurable;
    private volatile Activation? _standby;
    private volatile bool _isResuming;

    /// <param name="members">How many silos the cluster has. With one, the standby only stands in for a caller that has
    /// given up its call.</param>
    /// <param name="isDurable">False for leases in memory.</param>
    public TwoActivationsRig(int members = 2, bool isDurable = true)
    {
        _members = members;
        _isDurable = isDurable;
        Store = new(Clock);
        _grain = Activate(isStandby: false);
        var reference = DispatchProxy.Create<ILockGrain, DelegatingProxy>();
        ((DelegatingProxy)reference).Send = Send;
        var grains = Substitute.For<IGrainFactory>();
        grains.ReturnsForAll(reference);
        grains.ReturnsForAll(static call => (ILockObserver)call[0]);
        Service = new(grains, time: Clock);
    }

    public SimClock Clock { get; } = new();

    public SharedLeaseStore Store { get; }

    public OrleansLockService Service { get; }

    /// <summary>The names of the methods that the transport has called.</summary>
    public ConcurrentQueue<string> Calls { get; } = new();

    /// <summary>Completes once an activation has run a call with an observer.</summary>
    public Task Listening => _listening.Task;

    /// <summary>Completes once an activation has learnt that a caller has disconnected.</summary>
    public Task Detached => _detached.Task;

    /// <summary>Completes when the latest acquire has been answered, even if the transport has stopped waiting for it.
    /// </summary>
    public Task LastAnswer { get; private set; } = Task.CompletedTask;

    public ILockGrain Grain => _grain;

    /// <summary>Changes an acquire on its way.</summary>
    public Func<AcquireCall, AcquireCall> InTransit { get; set; } = static call => call;

    public void Pause() => _standby = Activate(isStandby: true);

    /// <summary>Ends the pause after 4 s.</summary>
    public async Task ResumeAsync()
    {
        Clock.Advance(4);
        _standby = null;
        _isResuming = true;
        while (_delayed.TryDequeue(out var call))
        {
            await _grain.AcquireAsync(call).Soon();
        }

        _isResuming = false;
    }

    /// <summary>Lets the silo report from now on that it has just resumed.</summary>
    public void StayResuming() => _isResuming = true;

    public void PassConfirmWindow() => Clock.Advance(1.1 * LockLimits.Default.ConfirmWindow);

    public void Dispose()
    {
        Service.Dispose();
        _silos.ForEach(static silo => silo.Dispose());
    }

    private object? Send(MethodInfo method, object?[] arguments)
    {
        Calls.Enqueue(method.Name);
        if (arguments is [AcquireCall call])
        {
            arguments[0] = call = InTransit(call);
            if (_standby is not null)
            {
                _delayed.Enqueue(call);
            }
        }

        var answer = method.Invoke(_standby ?? _grain, arguments);
        if (arguments is [AcquireCall { Observer: not null }])
        {
            _listening.TrySetResult();
        }
        else if (method.Name == nameof(ILockGrain.DetachAsync))
        {
            _detached.TrySetResult();
        }

        if (answer is ValueTask<AcquireResult> acquiring)
        {
            var result = acquiring.AsTask();
            LastAnswer = result;
            return new ValueTask<AcquireResult>(result);
        }

        return answer;
    }

    private Activation Activate(bool isStandby)
    {
        var members = Enumerable.Range(1, _members)
            .Select(static port => SiloAddress.FromParsableString($"127.0.0.1:{port}@1"))
            .ToImmutableDictionary(static silo => silo, static silo => new ClusterMember(silo, SiloStatus.Active, ""));
        var membership = Substitute.For<IClusterMembershipService>();
        membership.CurrentSnapshot.Returns(new ClusterMembershipSnapshot(members, new(1)));
        var details = Substitute.For<ILocalSiloDetails>();
        details.SiloAddress.Returns(members.Keys.First());
        var context = Substitute.For<IGrainContext>();
        context.GrainId.Returns(GrainId.Create("lock", Key));
        _silos.Add(new(
            Options.Create(new LockGrainOptions { Store = _isDurable ? Store : NoLeaseStore.Instance }),
            Options.Create(new ClusterOptions()),
            Substitute.For<IGrainRuntime>(),
            membership,
            details,
            Substitute.For<IServiceProvider>(),
            Clock)
        {
            IsResuming = () => _isResuming,
        });
        return new(context, _silos[^1], isStandby);
    }

    private sealed class Activation(IGrainContext context, LockGrainServices silo, bool isStandby)
        : LockGrainBase(context, silo), IActorActivation
    {
        public bool IsStandby => isStandby;

        protected override LockActor Actor => Silo.Table.Get(Key, this);

        public void Push(in Answer answer) => ObserverNotifier.Push(answer, Key, Silo.Time);

        public void OnRetired()
        {
        }
    }
}

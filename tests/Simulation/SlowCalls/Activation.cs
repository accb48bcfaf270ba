using LockActors.Grains;
using LockActors.TestKit;
using Orleans.Timers;

namespace LockActors.Simulation.SlowCalls;

/// <summary>One activation of the lock's grain, as the runtime of Orleans treats it: turns on a scheduler of its own,
/// timers, and an end that waits for the calls under way.</summary>
internal sealed class Activation : IGrainContext, IServiceProvider, ITimerRegistry
{
    private static readonly GrainId Id = GrainId.Create("lock", Some.Key.Value);

    private readonly TaskScheduler _turns = new ConcurrentExclusiveSchedulerPair().ExclusiveScheduler;
    private readonly TaskCompletionSource _deactivated = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly IActivationHost _silo;
    private readonly Task<LockGrain> _active;
    private int _calls;
    private DeactivationReason? _reason;
    private bool _isEnding;

    /// <param name="silo">Where it lives.</param>
    /// <param name="luggage">What the activation before it left, if it moved here.</param>
    public Activation(IActivationHost silo, Luggage? luggage)
    {
        _silo = silo;
        _active = OnTurnAsync(async () =>
        {
            var grain = new LockGrain(this, silo.Services);
            if (luggage is not null)
            {
                grain.OnRehydrate(luggage);
            }

            await grain.OnActivateAsync(CancellationToken.None);
            return grain;
        });
        silo.Watch(_active);
    }

    public bool IsLeaving => _reason is not null;

    public Task Deactivated => _deactivated.Task;

    public GrainId GrainId => Id;

    public GrainAddress Address => new() { GrainId = Id, SiloAddress = _silo.SiloAddress };

    public IServiceProvider ActivationServices => this;

    public GrainReference GrainReference => throw new NotSupportedException();

    public object? GrainInstance => throw new NotSupportedException();

    public ActivationId ActivationId => throw new NotSupportedException();

    public IGrainLifecycle ObservableLifecycle => throw new NotSupportedException();

    public IWorkItemScheduler Scheduler => throw new NotSupportedException();

    /// <summary>Where the grain asked to go on.</summary>
    private SiloAddress? Target { get; set; }

    public async Task<object?> CallAsync(Reference.Call call)
    {
        _calls++;
        try
        {
            var grain = await _active;
            return await OnTurnAsync(() => call.OnAsync(grain));
        }
        finally
        {
            _calls--;
            EndIfIdle();
        }
    }

    public void Deactivate(DeactivationReason deactivationReason, CancellationToken cancellationToken = default)
    {
        _reason ??= deactivationReason;
        EndIfIdle();
    }

    public void Migrate(Dictionary<string, object>? requestContext, CancellationToken cancellationToken = default) =>
        Target = (SiloAddress?)requestContext?.Values.Single();

    public object? GetService(Type serviceType) => serviceType == typeof(ITimerRegistry) ? this : null;

    public IGrainTimer RegisterGrainTimer<TState>(
        IGrainContext grainContext,
        Func<TState, CancellationToken, Task> callback,
        TState state,
        GrainTimerCreationOptions options)
    {
        var timer = new GrainTimer(_silo, OnTurnAsync, () => callback(state, CancellationToken.None));
        timer.Change(options.DueTime, options.Period);
        return timer;
    }

    public IDisposable RegisterTimer(
        IGrainContext grainContext, Func<object?, Task> callback, object? state, TimeSpan dueTime, TimeSpan period) =>
        throw new NotSupportedException();

    public void SetComponent<TComponent>(TComponent? value)
        where TComponent : class => throw new NotSupportedException();

    public object? GetComponent(Type componentType) => null;

    public object? GetTarget() => null;

    public void ReceiveMessage(object message) => throw new NotSupportedException();

    public void Activate(Dictionary<string, object>? requestContext, CancellationToken cancellationToken = default) =>
        throw new NotSupportedException();

    public void Rehydrate(IRehydrationContext context) => throw new NotSupportedException();

    public bool Equals(IGrainContext? other) => ReferenceEquals(this, other);

    private void EndIfIdle()
    {
        if (_reason is { } reason && _calls == 0 && !_isEnding)
        {
            _isEnding = true;
            _silo.Watch(EndAsync(reason));
        }
    }

    private async Task EndAsync(DeactivationReason reason)
    {
        var grain = await _active;
        var luggage = new Luggage();
        await OnTurnAsync(async () =>
        {
            await grain.OnDeactivateAsync(reason, CancellationToken.None);
            if (Target is not null)
            {
                grain.OnDehydrate(luggage);
            }

            return grain;
        });
        _silo.Leave(this, Target, luggage);
        _deactivated.SetResult();
    }

    private Task<T> OnTurnAsync<T>(Func<Task<T>> turn) =>
        Task.Factory.StartNew(turn, CancellationToken.None, TaskCreationOptions.None, _turns).Unwrap();

    private Task OnTurnAsync(Func<Task> turn) =>
        Task.Factory.StartNew(turn, CancellationToken.None, TaskCreationOptions.None, _turns).Unwrap();

    /// <summary>A change that comes while a tick is on its way is lost, as GrainActorHost says.</summary>
    private sealed class GrainTimer : IGrainTimer
    {
        private readonly ITimer _timer;
        private bool _isOnItsWay;

        public GrainTimer(
            IActivationHost silo, Func<Func<Task>, Task> onTurn, Func<Task> tick) => _timer = silo.Node.CreateTimer(
            _ =>
            {
                _isOnItsWay = true;
                silo.Watch(onTurn(() =>
                {
                    _isOnItsWay = false;
                    return tick();
                }));
            },
            null,
            Timeout.InfiniteTimeSpan,
            Timeout.InfiniteTimeSpan);

        public void Change(TimeSpan dueTime, TimeSpan period)
        {
            if (!_isOnItsWay)
            {
                _timer.Change(dueTime, period);
            }
        }

        public void Dispose() => _timer.Dispose();
    }
}

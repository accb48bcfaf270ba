using System.Reflection;
using LockActors.Contracts;
using Orleans.Serialization.Invocation;

namespace LockActors.Simulation.Swarm;

/// <summary>One activation of a reentrant grain. It queues messages until it is active. Its deactivation waits for the
/// running calls, and forwards later ones.</summary>
internal sealed class GrainActivation : IGrainContext
{
    private static readonly TimeSpan MigrationTimeout = TimeSpan.FromSeconds(10);

    private readonly TaskCompletionSource _deactivated = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly Dictionary<Type, object?> _components = [];
    private readonly List<Message> _queued = [];
    private DeactivationReason? _reason;
    private SiloAddress? _migratesTo;
    private bool _isServing;

    /// <summary>The calls that are running. The activation itself counts as one.</summary>
    private int _running;

    public GrainActivation(SiloProcess silo, GrainId id)
    {
        Silo = silo;
        GrainId = id;
        Turns = new(this);
    }

    public static GrainActivation? Current => TurnScheduler.Running?.Activation;

    public GrainId GrainId { get; }

    public TurnScheduler Turns { get; }

    public object? GrainInstance { get; private set; }

    public ActivationId ActivationId { get; } = ActivationId.NewId();

    public SiloProcess Silo { get; }

    public GrainAddress Address => new() { GrainId = GrainId, SiloAddress = Silo.SiloAddress };

    public IServiceProvider ActivationServices => Silo.Services;

    public IWorkItemScheduler Scheduler => Turns;

    public Task Deactivated => _deactivated.Task;

    public GrainReference GrainReference => throw new NotSupportedException();

    public IGrainLifecycle ObservableLifecycle => throw new NotSupportedException();

    private World World => Silo.World;

    private bool IsLock => GrainId.Type == LockGrainTypes.LockType;

    public void Start(Migration? migration) => Run(() => ActivateAsync(migration));

    public void Receive(Message message)
    {
        if (_isServing && _reason is null)
        {
            Run(() => ServeAsync(message));
        }
        else
        {
            _queued.Add(message);
        }
    }

    public void Deactivate(DeactivationReason deactivationReason, CancellationToken cancellationToken = default)
    {
        if (_reason is null)
        {
            _reason = deactivationReason;
            EndIfIdle();
        }
    }

    public void Migrate(Dictionary<string, object>? requestContext, CancellationToken cancellationToken = default) =>
        _migratesTo = (SiloAddress?)requestContext?.Values.Single();

    public object? GetTarget() => GrainInstance;

    public object? GetComponent(Type componentType) =>
        componentType.IsInstanceOfType(GrainInstance) ? GrainInstance : _components.GetValueOrDefault(componentType);

    public void SetComponent<TComponent>(TComponent? value)
        where TComponent : class => _components[typeof(TComponent)] = value;

    public bool Equals(IGrainContext? other) => ReferenceEquals(this, other);

    public void ReceiveMessage(object message) => throw new NotSupportedException();

    public void Activate(Dictionary<string, object>? requestContext, CancellationToken cancellationToken = default) =>
        throw new NotSupportedException();

    public void Rehydrate(IRehydrationContext context) => throw new NotSupportedException();

    private void Run(Func<Task> work)
    {
        _running++;
        World.Watch(Turns.RunAsync(async () =>
        {
            RequestContext.Clear();
            await work();
            _running--;
            EndIfIdle();
        }));
    }

    private async Task ActivateAsync(Migration? migration)
    {
        if (IsLock && !await World.Cluster.Directory.TryRegisterAsync(this, migration?.From))
        {
            Deactivate(new(DeactivationReasonCode.DuplicateActivation, ""));
            return;
        }

        Note(migration is null ? "is activated" : $"arrives from {migration.From.Silo}");
        GrainInstance = Silo.Classes.Create(this);
        if (migration is not null)
        {
            ((IGrainMigrationParticipant)GrainInstance).OnRehydrate(migration.State);
        }

        await ((IGrainBase)GrainInstance).OnActivateAsync(CancellationToken.None);
        _isServing = true;
        TakeQueued().ForEach(Receive);
    }

    private async Task ServeAsync(Message message)
    {
        if (message.LockCall is not null)
        {
            World.Trail?.Add($"  {Silo} runs for {message.Sender}: {World.Formatter.Format(message)}");
        }

        var call = new IncomingCall(this, message.Source, message.Open(this), Silo.Filters);
        try
        {
            await call.Invoke();
        }
        catch (Exception error)
        {
            call.Response = Response.FromException(error);
        }

        World.Checker.OnResponse(call.Response!);
        message.Respond(Silo.Node, call.Response!);
    }

    private void EndIfIdle()
    {
        if (_reason is { } reason && _running == 0)
        {
            World.Watch(Turns.RunAsync(() => EndAsync(reason)));
        }
    }

    private async Task EndAsync(DeactivationReason reason)
    {
        RequestContext.Clear();
        if (GrainInstance is IGrainBase grain)
        {
            Note($"is deactivated ({reason.ReasonCode})");
            await grain.OnDeactivateAsync(reason, CancellationToken.None);
        }

        if (!await TryMigrateAsync() && IsLock)
        {
            World.Cluster.Directory.Unregister(Silo);
        }

        (GrainInstance as IDisposable)?.Dispose();
        Silo.Catalog.Remove(GrainId);
        TakeQueued().ForEach(Silo.Messages.Forward);
        _deactivated.SetResult();
    }

    private async Task<bool> TryMigrateAsync()
    {
        // Orleans fails a call to a dead silo at once.
        if (_migratesTo is null || World.Cluster.Find(_migratesTo).Status == SiloStatus.Dead)
        {
            return false;
        }

        var migration = new Migration(this, new());
        ((IGrainMigrationParticipant)GrainInstance!).OnDehydrate(migration.State);
        var target = World.Cluster.Find(_migratesTo);
        var accepting = World.Network.AskAsync(
            Silo.Node, target.Node, () => target.Catalog.TryAccept(GrainId, migration));
        return await Task.WhenAny(accepting, Task.Delay(MigrationTimeout, Silo.Node)) == accepting && await accepting;
    }

    private List<Message> TakeQueued()
    {
        var messages = _queued.ToList();
        _queued.Clear();
        return messages;
    }

    private void Note(string text)
    {
        if (IsLock)
        {
            World.Trail?.Add($"{Silo}: the grain {text}");
        }
    }

    private sealed class IncomingCall(
        GrainActivation target, GrainId source, IInvokable request, IIncomingGrainCallFilter[] filters)
        : FilteredCall(request, target.GrainId), IIncomingGrainCallContext
    {
        public IGrainContext TargetContext => target;

        public override object Grain => target.GrainInstance!;

        public override GrainId? SourceId => source;

        public MethodInfo ImplementationMethod => InterfaceMethod;

        protected override int FilterCount => filters.Length;

        protected override Task InvokeFilterAsync(int index) => filters[index].Invoke(this);

        protected override Task<Response> InvokeTargetAsync() => Request.Invoke().AsTask();
    }
}

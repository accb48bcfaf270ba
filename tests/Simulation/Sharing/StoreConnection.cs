using LockActors.Actors;
using LockActors.Engine;

namespace LockActors.Simulation.Sharing;

/// <summary>The connection of one process to the store. During an outage each call fails, and is dropped, applied at
/// once, or applied late. Calls keep their order, as on a connection to Redis, unless that
/// breaks.</summary>
internal sealed class StoreConnection : ILeaseStore
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(0.5);

    private readonly SharingSimulation _run;
    private readonly Node _process;
    private TimeSpan _lastArrival;

    public StoreConnection(SharingSimulation run, Node process)
    {
        (_run, _process) = (run, process);
        run.Store.Restarted += () => process.After(OutageLeft + Latency(), () => MayHaveForgotten?.Invoke());
    }

    public event Action? MayHaveForgotten;

    public TimeSpan DownUntil { get; set; }

    /// <summary>The kind of change during which the connection breaks next. That call then fails at once, and arrives
    /// after later calls.</summary>
    public StoreVerb BreaksAt { get; set; }

    public bool IsDurable => true;

    public bool PlacesUnseen => true;

    public bool SharesReaders => true;

    private TimeSpan OutageLeft => TimeMath.Later(DownUntil - _run.Simulator.Now, TimeSpan.Zero);

    public async ValueTask<StoreReply> PlaceAsync(LockKey key, StoreEffect effect)
    {
        await Task.Delay(TimeMath.Later(_run.Store.GraceLeft, TimeSpan.Zero), _process);
        return await ChangeAsync(effect);
    }

    public ValueTask<StoreReply> ReplaceAsync(LockKey key, StoreEffect effect) => PlaceAsync(key, effect);

    public ValueTask<StoreReply> ExtendAsync(LockKey key, StoreEffect effect) => ChangeAsync(effect);

    public ValueTask<StoreReply> RemoveAsync(LockKey key, StoreEffect effect) => ChangeAsync(effect);

    public ValueTask<StoredState> LoadAsync(LockKey key) => CallAsync(_run.Store.Load, StoredState.Unknown);

    public IDisposable? WatchOutside(LockKey key, Action onFreed) => null;

    private ValueTask<StoreReply> ChangeAsync(StoreEffect effect) =>
        BreaksAt == effect.Verb ? new(Break(effect))
        : CallAsync(() => _run.Store.Apply(_process, effect), StoreReply.Failed);

    private StoreReply Break(StoreEffect effect)
    {
        BreaksAt = StoreVerb.None;
        var (now, delay) = (_run.Simulator.Now, _run.Simulator.Between(0, 0.5));
        _run.Trail?.Add($"the connection of {_process} breaks");
        _run.History.Outages.Add((now, now + delay, _process));
        _run.Simulator.After(delay, () => _run.Store.Apply(_process, effect));
        return StoreReply.Failed;
    }

    private ValueTask<T> CallAsync<T>(Func<T> call, T failure)
    {
        var simulator = _run.Simulator;
        var answer = new TaskCompletionSource<T>();
        var fails = OutageLeft > TimeSpan.Zero;
        if (fails)
        {
            _process.After(Timeout, () => answer.SetResult(failure));
        }

        if (!fails || simulator.Chance(0.5))
        {
            var delay = Latency() + (simulator.Chance(0.3) ? OutageLeft : TimeSpan.Zero);
            _lastArrival = TimeMath.Later(_lastArrival, simulator.Now + delay);
            simulator.After(_lastArrival - simulator.Now, () =>
            {
                var result = call();
                if (!fails)
                {
                    _process.After(Latency(), () => answer.SetResult(result));
                }
            });
        }

        return new(answer.Task);
    }

    private TimeSpan Latency() => _run.Simulator.Between(0.001, 0.005);
}

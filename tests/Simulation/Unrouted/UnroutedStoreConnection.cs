using LockActors.Actors;
using LockActors.Engine;

namespace LockActors.Simulation.Unrouted;

/// <summary>A silo's connection to the store. A call that is under way during a long pause takes effect, but times
/// out.</summary>
internal sealed class UnroutedStoreConnection(UnroutedSimulation run, Node silo) : ILeaseStore
{
    private static readonly TimeSpan CallTimeout = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan FailureLatency = TimeSpan.FromMilliseconds(250);

    public event Action? MayHaveForgotten;

    public bool IsDurable => true;

    public bool RecordsHolders => run.Settings.RecordsHolders;

    public bool PlacesUnseen => run.Settings.PlacesUnseen;

    private Simulator Simulator => run.Simulator;

    public ValueTask<StoreReply> PlaceAsync(LockKey key, StoreEffect effect) => WriteAsync(effect);

    public ValueTask<StoreReply> ReplaceAsync(LockKey key, StoreEffect effect) => WriteAsync(effect);

    public ValueTask<StoreReply> ExtendAsync(LockKey key, StoreEffect effect) => WriteAsync(effect);

    public ValueTask<StoreReply> RemoveAsync(LockKey key, StoreEffect effect) => WriteAsync(effect);

    public ValueTask<StoredState> LoadAsync(LockKey key) => Simulator.Chance(run.Settings.StoreFaults)
        ? FailAsync(StoredState.Unknown)
        : CallAsync(() => run.Store.Load(silo), StoredState.Unknown, waitsForSilo: false);

    public IDisposable? WatchOutside(LockKey key, Action onFreed) => null;

    /// <summary>The silo notices within a second that the store has restarted.</summary>
    public void NoticeRestart() => silo.After(Simulator.Between(0, 1), () =>
    {
        run.Trail?.Add($"{silo} notices the data loss");
        MayHaveForgotten?.Invoke();
    });

    private ValueTask<StoreReply> WriteAsync(StoreEffect effect)
    {
        var pausesBeforeSending = run.Pauses.OnWrite(silo) && Simulator.Chance(0.25);
        var isLate = Simulator.Chance(run.Settings.LateWrites);
        if (!isLate && !Simulator.Chance(run.Settings.StoreFaults))
        {
            return CallAsync(() => run.Store.Apply(silo, effect), StoreReply.Failed, pausesBeforeSending);
        }

        if (isLate || Simulator.Chance(0.5))
        {
            Simulator.After(isLate ? Simulator.Between(0.25, 3) : Latency(), () => run.Store.Apply(silo, effect));
        }

        return FailAsync(StoreReply.Failed);
    }

    private ValueTask<T> CallAsync<T>(Func<T> call, T timedOut, bool waitsForSilo)
    {
        var answer = new TaskCompletionSource<T>();
        var deadline = Simulator.Now + CallTimeout;
        if (waitsForSilo)
        {
            silo.Run(Send);
        }
        else
        {
            Send();
        }

        return new(answer.Task);

        void Send() => Simulator.After(Latency(), () =>
        {
            var result = call();
            silo.After(Latency(), () => Receive(result));
        });

        void Receive(T result)
        {
            if (Simulator.Now > deadline)
            {
                run.Trail?.Add($"{silo}: its store call TIMES OUT");
            }

            answer.SetResult(Simulator.Now > deadline ? timedOut : result);
        }
    }

    private ValueTask<T> FailAsync<T>(T failure)
    {
        var answer = new TaskCompletionSource<T>();
        silo.After(FailureLatency, () =>
        {
            run.Trail?.Add($"{silo}: its store call FAILS");
            answer.SetResult(failure);
        });
        return new(answer.Task);
    }

    private TimeSpan Latency() => Simulator.Between(0.0001, 0.005);
}

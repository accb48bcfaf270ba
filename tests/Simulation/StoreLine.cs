using LockActors.Actors;
using LockActors.Engine;
using LockActors.TestKit;

namespace LockActors.Simulation;

/// <summary>The way of one process to the lease store that all share. Answers come late, or say "failed" though the
/// change was made or is made later, or the call throws.</summary>
internal sealed class StoreLine(SimulationRun run, Node node) : ILeaseStore, ILeaseRecallChannel
{
    private static readonly TimeSpan LongestCall = TimeSpan.FromSeconds(0.25);

    public event Action<LockKey>? Wanted;

    public event Action? MayHaveForgotten;

    public ushort Address { get; init; }

    public bool IsDurable => true;

    public bool RecordsHolders => run.RecordsHolders;

    public bool PlacesUnseen { get; } = run.Faults.PlacesUnseen;

    private Simulator Simulator => run.Simulator;

    public ValueTask<StoreReply> PlaceAsync(LockKey key, StoreEffect effect) => ChangeAsync(effect);

    public ValueTask<StoreReply> ReplaceAsync(LockKey key, StoreEffect effect) => ChangeAsync(effect);

    public ValueTask<StoreReply> ExtendAsync(LockKey key, StoreEffect effect) => ChangeAsync(effect);

    public ValueTask<StoreReply> RemoveAsync(LockKey key, StoreEffect effect) => ChangeAsync(effect);

    public ValueTask<StoredState> LoadAsync(LockKey key) => Simulator.Chance(run.Faults.StoreFaults)
        ? FailAsync(LongestCall, static () => StoredState.Unknown)
        : AskAsync(() => run.Store.Load());

    public IDisposable? WatchOutside(LockKey key, Action onFreed) => null;

    public bool Listen() => true;

    /// <summary>A recall is a message like any other.</summary>
    public void Recall(Node from) => run.Network.Send(from, node, () => Wanted?.Invoke(Some.Key));

    /// <summary>The process notices within a second that the store has restarted.</summary>
    public void NoticeRestart() => node.After(Simulator.Between(0, 1), () => MayHaveForgotten?.Invoke());

    private ValueTask<StoreReply> ChangeAsync(StoreEffect effect)
    {
        run.GrainCalls?.NoteChange(effect);
        if (Simulator.Chance(run.Faults.LateChanges))
        {
            Simulator.After(run.Log.NoteFault(LongestCall + Simulator.Between(0, 3)), () => Apply(effect));
            return FailAsync(LongestCall, static () => StoreReply.Failed);
        }

        if (!Simulator.Chance(run.Faults.StoreFaults))
        {
            return run.AnswersAtOnce ? new(Apply(effect)) : AskAsync(() => Apply(effect));
        }

        if (Simulator.Chance(0.5))
        {
            Simulator.After(Latency(), () => Apply(effect));
        }

        var throws = Simulator.Chance(0.2);
        return FailAsync(
            LongestCall, () => throws ? throw new IOException("the connection broke") : StoreReply.Failed);
    }

    private StoreReply Apply(in StoreEffect effect) => run.Store.Apply(node, effect);

    /// <summary>There and back.</summary>
    private ValueTask<T> AskAsync<T>(Func<T> ask)
    {
        var answer = new TaskCompletionSource<T>();
        Simulator.After(Latency(), () =>
        {
            var result = ask();
            Simulator.After(Latency(), () => node.Run(() => answer.SetResult(result)));
        });
        return new(answer.Task);
    }

    private ValueTask<T> FailAsync<T>(TimeSpan latency, Func<T> read)
    {
        var answer = new TaskCompletionSource<T>();
        node.After(run.Log.NoteFault(latency), () =>
        {
            try
            {
                answer.SetResult(read());
            }
            catch (IOException error)
            {
                answer.SetException(error);
            }
        });
        return new(answer.Task);
    }

    private TimeSpan Latency() => Simulator.Between(0.0001, run.Faults.IsFast ? 0.0005 : 0.01);
}

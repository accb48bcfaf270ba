using LockActors.Actors;
using LockActors.Engine;
using LockActors.TestKit;

namespace LockActors.Simulation.Jobs;

/// <summary>The lease store of all instances. It may be down, or in a grace period as Redis is after a restart.
/// </summary>
internal sealed class JobStore(Simulator simulator)
{
    private readonly Dictionary<LockKey, SimLeaseStore> _keys = [];

    public TimeSpan DownUntil { get; set; }

    /// <summary>Until then no new lease is written.</summary>
    public TimeSpan GraceUntil { get; set; }

    public Line Connect(Node process) => new(this, simulator, process);

    private SimLeaseStore this[LockKey key] => _keys.TryGetValue(key, out var known) ? known : _keys[key] = new();

    /// <summary>The connection of one process. A call that fails may have been carried out.</summary>
    internal sealed class Line(JobStore store, Simulator simulator, Node process) : ILeaseStore
    {
        private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(0.5);

        /// <summary>A new lease is held back for the rest of a grace period up to this length, and else refused.
        /// </summary>
        private static readonly TimeSpan LongestHeldBack = TimeSpan.FromSeconds(3);

        public TimeSpan CutOffUntil { get; set; }

        public bool IsDurable => true;

        public bool PlacesUnseen => true;

        private bool IsDown => simulator.Now < store.DownUntil || simulator.Now < CutOffUntil;

        public ValueTask<StoreReply> PlaceAsync(LockKey key, StoreEffect effect)
        {
            var grace = store.GraceUntil - simulator.Now;
            return grace > LongestHeldBack
                ? new(StoreReply.Failed)
                : ChangeAsync(key, effect, grace > TimeSpan.Zero ? grace : TimeSpan.Zero);
        }

        public ValueTask<StoreReply> ReplaceAsync(LockKey key, StoreEffect effect) => PlaceAsync(key, effect);

        public ValueTask<StoreReply> ExtendAsync(LockKey key, StoreEffect effect) => ChangeAsync(key, effect, default);

        public ValueTask<StoreReply> RemoveAsync(LockKey key, StoreEffect effect) => ChangeAsync(key, effect, default);

        public ValueTask<StoredState> LoadAsync(LockKey key) =>
            CallAsync(() => store[key].Load(simulator.Now), StoredState.Unknown, default);

        public IDisposable? WatchOutside(LockKey key, Action onFreed) => null;

        private ValueTask<StoreReply> ChangeAsync(LockKey key, StoreEffect effect, TimeSpan delay) =>
            CallAsync(() => store[key].Apply(effect, simulator.Now), StoreReply.Failed, delay);

        private ValueTask<T> CallAsync<T>(Func<T> call, T failure, TimeSpan delay)
        {
            var answer = new TaskCompletionSource<T>();
            process.After(delay, () => simulator.After(Latency(), () =>
            {
                var result = IsDown ? failure : call();
                simulator.After(Latency(), () =>
                {
                    var isLost = IsDown;
                    var wait = IsDown ? Timeout : TimeSpan.Zero;
                    process.After(wait, () => answer.SetResult(isLost ? failure : result));
                });
            }));
            return new(answer.Task);
        }

        private TimeSpan Latency() => simulator.Between(0.0002, 0.02);
    }
}

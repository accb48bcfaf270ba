using LockActors.TestKit;

namespace LockActors.Conformance;

/// <summary>The cases that reach the store, or other silos: every store and every cluster passes them. All other cases
/// are decided before that and stand in <see cref="ConformanceSuite"/>.</summary>
public abstract partial class StoreConformanceSuite : IAsyncLifetime
{
    /// <summary>How long the suite waits for an answer that must come without time passing.</summary>
    protected static readonly TimeSpan Soon = TimeSpan.FromMinutes(1);

    /// <summary>Long enough that nothing ends by itself, also where a quorum must vote within a part of it.</summary>
    private protected static readonly TimeSpan Ttl = TimeSpan.FromMinutes(2);

    /// <summary>For what ends by itself, where the suite waits for it in real time.</summary>
    private protected static readonly TimeSpan Brief = TimeSpan.FromSeconds(2);

    private protected static readonly TimeSpan LongWait = TimeSpan.FromMinutes(2);

    private static int _keys;

    private CaseHistory? _history;
    private Recorder _recorder = null!;

    /// <summary>The key of this test.</summary>
    private protected LockKey Key { get; } = NewKey();

    /// <summary>What is tested.</summary>
    private protected ServiceUnderTest Subject { get; private set; } = null!;

    /// <summary>The history of these calls is checked when the case ends.</summary>
    private protected ILockService Service { get; private set; } = null!;

    /// <inheritdoc/>
    public async Task InitializeAsync()
    {
        Subject = await StartAsync();
        _history = new CaseHistory(Subject);
        _recorder = new Recorder(_history, Subject.Service);
        Service = _recorder.Around(Subject.Service);
    }

    /// <inheritdoc/>
    public async Task DisposeAsync()
    {
        // The check comes first: calls that a case leaves open fail with a warning when their service ends.
        await using (Subject)
        {
            _history?.Check();
        }
    }

    /// <summary>Starts the service.</summary>
    protected abstract Task<ServiceUnderTest> StartAsync();

    private protected static LockKey NewKey() =>
        $"conformance/{Environment.ProcessId}/{Interlocked.Increment(ref _keys)}";

    private protected static LockRequest Request(
        TimeSpan? wait = null, string? holder = null, string? scope = null) => new()
        {
            Id = RequestId.New(),
            Ttl = Ttl,
            Wait = wait ?? TimeSpan.Zero,
            Holder = holder is null ? default : HolderName.Parse(holder),
            ReentrancyScope = scope is null ? default : Some.Scope(scope),
        };

    private protected async Task<LockGrant> GrantedAsync(LockKey key, LockRequest? request = null)
    {
        var reply = await Service.AcquireAsync(key, request ?? Request()).Soon();
        Assert.Equal(LockOutcome.Granted, reply.Outcome);
        return reply.Grant!;
    }

    /// <summary>A lease that soon ends. It waits for its turn, because a vote on so short a lease has little time and
    /// may have to be repeated.</summary>
    private protected Task<LockGrant> GrantedBrieflyAsync() =>
        GrantedAsync(Key, Request(LongWait) with { Ttl = Brief });

    /// <summary>Begins to wait and returns once the request stands in the queue.</summary>
    private protected async Task<Task<AcquireReply>> QueuedAsync(
        LockRequest request, int position = 1, CancellationToken cancellationToken = default)
    {
        var waiting = Service.AcquireAsync(Key, request, cancellationToken).AsTask();
        await WaitersAsync(position, waiting);
        return waiting;
    }

    /// <summary>Waits until so many stand in the queue, or until one of these waits is over: a slow machine may see
    /// nothing but the end of a short one.</summary>
    private protected Task WaitersAsync(int count, params IReadOnlyCollection<Task> waits) => Poll.UntilAsync(
        async () => waits.Any(static wait => wait.IsCompleted) || QueueLength(await Service.GetAsync(Key)) == count,
        $"{count} waiters for {Key}",
        Soon);

    /// <summary>The number of requests at the service. A snapshot also counts the callers that wait inside a client,
    /// but only after that client has reported them, which takes a second.</summary>
    private static int QueueLength(LockSnapshot shown) => shown.WaiterCount - shown.WaitingOnSilos;
}

using Xunit;

namespace LockActors.TestKit;

/// <summary>The tests of each path that has an acquire gate: calls that are merely slow or hung must not keep other
/// acquires out.</summary>
public abstract class AcquireGateSuite
{
    private const string Healthy = "healthy";

    private static readonly int Bound = AcquireGate.Capacity;
    private static readonly TimeSpan RoundTrip = TimeSpan.FromMilliseconds(50);

    private volatile TaskCompletionSource _latch = NewLatch();
    private int _heldBack;

    /// <summary>The clock of the lock service under test.</summary>
    protected SimClock Clock { get; } = new();

    /// <summary>A node that hangs collects many more calls than the gate's capacity.</summary>
    [Fact]
    public Task Acquire_BesideCallsThatHang_IsServedAtOnce() => WithServiceAsync(async service =>
    {
        var hung = new List<Task<AcquireReply>>();
        while (hung.Count < 2 * Bound)
        {
            hung.AddRange(Burst(service, hung.Count, Bound / 2));
            await UntilHeldBackAsync(hung.Count);

            Assert.True((await AcquireAsync(service, $"{Healthy}{hung.Count}").Soon()).IsGranted);
            Clock.Advance(RoundTrip);
        }

        await AllAreGrantedAsync(hung);
    });

    /// <summary>A distant node answers the first calls of a burst together.</summary>
    [Fact]
    public Task Burst_ToADistantNode_SendsMoreInItsSecondRoundTrip() => WithServiceAsync(async service =>
    {
        var burst = Burst(service, 0, 3 * Bound);
        await UntilHeldBackAsync(Bound);
        Clock.Advance(RoundTrip);
        Assert.Equal(Bound, Volatile.Read(ref _heldBack));

        var first = _latch;
        _latch = NewLatch();
        first.SetResult();

        await UntilHeldBackAsync(Bound + (3 * Bound / 2));
        await AllAreGrantedAsync(burst);
    });

    /// <summary>The time at an earlier server counts towards the wait at this gate.</summary>
    [Fact]
    public Task Acquire_ThatHasWaitedElsewhere_LeavesTheGateWhenItsWaitEnds() => WithServiceAsync(async service =>
    {
        var burst = Burst(service, 0, 8 * Bound);
        await UntilHeldBackAsync(Bound);
        var request = Some.LockRequest(1, wait: 61) with { WaitedFor = TimeSpan.FromSeconds(60) };
        var late = service.AcquireAsync("late", request).AsTask();

        Clock.Advance(1);

        Assert.Equal(AcquireGate.Overloaded, await late.Soon());
        await AllAreGrantedAsync(burst);
    });

    /// <summary>Tries once to acquire a key.</summary>
    protected static Task<AcquireReply> AcquireAsync(ILockService service, LockKey key) =>
        service.AcquireAsync(key, new() { Id = RequestId.New(), Ttl = TimeSpan.FromMinutes(9) }).AsTask();

    /// <summary>Tries to acquire keys with consecutive numbers.</summary>
    protected static Task<AcquireReply>[] Burst(ILockService service, int first, int count) =>
        [.. Enumerable.Range(first, count).Select(each => AcquireAsync(service, $"k{each}"))];

    /// <summary>Runs a test with a service that calls <see cref="HoldBackAsync"/> behind its gate.</summary>
    protected abstract Task WithServiceAsync(Func<ILockService, Task> test);

    /// <summary>Delays an acquire as the network or a hung node would.</summary>
    protected Task HoldBackAsync(string key)
    {
        if (key.StartsWith(Healthy, StringComparison.Ordinal))
        {
            return Task.CompletedTask;
        }

        var latch = _latch;
        Interlocked.Increment(ref _heldBack);
        return latch.Task;
    }

    private static TaskCompletionSource NewLatch() => new(TaskCreationOptions.RunContinuationsAsynchronously);

    private Task UntilHeldBackAsync(int count) => Poll.UntilAsync(
        () => Volatile.Read(ref _heldBack) >= count, $"{count} calls to pass the gate", TimeSpan.FromMinutes(1));

    private async Task AllAreGrantedAsync(IEnumerable<Task<AcquireReply>> acquires)
    {
        _latch.SetResult();
        Assert.All(await Task.WhenAll(acquires).Soon(), static reply => Assert.True(reply.IsGranted));
    }
}

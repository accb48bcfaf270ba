using LockActors.Actors;
using LockActors.Actors.Monitoring;
using LockActors.TestKit;
using Microsoft.Extensions.Logging.Abstractions;

namespace LockActors.Grains.Tests;

/// <summary>A row keeps its lease beyond the TTL, and a silo that has not seen the row counts that lease as held. So
/// the silo at which a lease expires must clear it.</summary>
public sealed class ExpiredRowTests : IDisposable
{
    private static readonly TimeSpan Ttl = TimeSpan.FromSeconds(8);

    private readonly SimClock _clock = new();
    private readonly RowStorage _rows = new();
    private readonly List<ActorTable> _silos = [];

    [Theory]
    [InlineData(LockMode.Exclusive)]
    [InlineData(LockMode.Shared)]
    [InlineData(LockMode.Semaphore)]
    public async Task Lock_WhoseHolderHasCrashed_IsFreeAtASiloThatStartsAfterItsExpiry(LockMode mode)
    {
        var crashed = (await StartSilo().AcquireAsync(Request(mode))).Grant!;
        var written = ExpectWrite();

        _clock.Advance(2 * Ttl);
        await written.Soon();

        var next = await StartSilo().AcquireAsync(Request(LockMode.Exclusive));
        Assert.Equal(LockOutcome.Granted, next.Outcome);
        Assert.True(next.Grant!.Token > crashed.Token);
    }

    [Fact]
    public async Task Lease_ThatAnotherSiloHasRenewed_StaysWhenItExpiresAtTheFirst()
    {
        var held = (await StartSilo().AcquireAsync(Request(LockMode.Exclusive))).Grant!;
        Assert.Equal(RenewOutcome.Renewed, (await StartSilo().RenewAsync(held.LeaseId, 4 * Ttl)).Outcome);
        var attempted = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        _rows.BeforeWrite = () => Task.FromResult(attempted.TrySetResult());

        _clock.Advance(2 * Ttl);
        await attempted.Task.Soon();

        Assert.Equal(LockOutcome.Busy, (await StartSilo().AcquireAsync(Request(LockMode.Exclusive))).Outcome);
    }

    /// <summary>A crashed client may leave thousands of leases, whose removal must not delay the renewals of live ones.
    /// </summary>
    [Fact]
    public async Task Leases_ThatExpireTogether_AreClearedOneAtATime()
    {
        var store = NewStore();
        LockKey[] keys = ["a", "b", "c"];
        foreach (var key in keys)
        {
            await store.PlaceAsync(key, SharedLeaseWrites.Place(hasPermits: false) with { Ttl = Ttl });
        }

        _clock.Advance(2 * Ttl);
        var (started, stall) = (0, new TaskCompletionSource());
        _rows.BeforeWrite = () => Interlocked.Increment(ref started) == 1 ? stall.Task : Task.CompletedTask;

        Array.ForEach(keys, store.ClearIfExpired);
        Assert.Equal(1, started);

        stall.SetResult();
        await Poll.UntilAsync(() => _rows.Writes == 2 * keys.Length, "the removals", TimeSpan.FromMinutes(1));
    }

    public void Dispose() => _silos.ForEach(static silo => silo.Dispose());

    private static LockRequest Request(LockMode mode) => new()
    {
        Id = RequestId.New(),
        Ttl = Ttl,
        Wait = TimeSpan.Zero,
        Mode = mode,
        Limit = mode == LockMode.Semaphore ? 2 : 0,
    };

    private Task ExpectWrite()
    {
        var written = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        _rows.AfterWrite = () => Task.FromResult(written.TrySetResult());
        return written.Task;
    }

    private GrainStorageLeaseStore NewStore() =>
        new(_rows, "test", new(), _clock, NullLogger.Instance, static () => false);

    private LockActor StartSilo()
    {
        var store = NewStore();
        _silos.Add(new(LockLimits.Default, store, Ttl, _clock, new ProcessMonitor(_clock)) { RecordsHolders = true });
        return _silos[^1].Get(Some.Key);
    }
}

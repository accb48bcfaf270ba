using LockActors.Actors;
using LockActors.TestKit;
using StackExchange.Redis;

namespace LockActors.Redis.Tests;

/// <summary>Readers and writers in processes that share a Redis and no server. Each service here stands for a
/// process.</summary>
public sealed class SharedReaderTests : OneRedisTestBase
{
    private const string Lock = "lock:shared";

    private static readonly LockKey Key = "shared";
    private static readonly TimeSpan Minute = TimeSpan.FromMinutes(1);

    private static LockRequest Reading => LockRequests.New(wait: Minute) with { Mode = LockMode.Shared };

    [RedisFact]
    public async Task Readers_OfThreeProcesses_HoldTogether_WithOneToken()
    {
        var services = Enumerable.Range(0, 3).Select(_ => Rig.Service()).ToList();
        var grants = new List<LockGrant>();
        foreach (var service in services)
        {
            grants.Add((await service.AcquireAsync(Key, Reading).AsTask().Soon()).Grant!);
        }

        Assert.Single(grants.Select(static grant => grant.Token).Distinct());
        Assert.False(await Plain.StringSetAsync(Lock, "theirs", Minute, When.NotExists));
        Assert.Equal(LockOutcome.Busy, (await Rig.Service().TryAsync(Key)).Outcome);
        for (var i = 0; i < grants.Count; i++)
        {
            Assert.True(await Plain.KeyExistsAsync(Lock));
            Assert.Equal(
                RenewOutcome.Renewed, (await services[i].RenewAsync(Key, grants[i].LeaseId, Minute)).Outcome);
            await services[i].ReleaseAsync(grants[i]);
        }

        await Poll.UntilAsync(
            async () => !await Plain.KeyExistsAsync(Lock), "the end of the last lease", LockRequests.Patience);
    }

    [RedisFact]
    public async Task Upgrade_WhileAnotherProcessWaitsLonger_KeepsTheLock()
    {
        var service = Rig.Service();
        var reader = (await AcquireAsync(Reading)).Grant!;
        await Plain.StringSetAsync("{lock:shared}:line", "1 other 99999999999999");

        var upgrade = await AcquireAsync(Reading with { Raises = reader.LeaseId });

        Assert.Equal(LockOutcome.Granted, upgrade.Outcome);
        Assert.True(await Plain.KeyExistsAsync("{lock:shared}:line"));

        // As a grain asks: without a server there are no upgrades.
        Task<AcquireReply> AcquireAsync(LockRequest request) => service.Table.Get(Key)
            .AcquireAsync(request with { Mode = LockMode.Upgradeable }, service, CancellationToken.None).Soon();
    }

    /// <summary>A process that is paused for a second loses its position, and the next round shows the
    /// order.</summary>
    [RedisFact]
    public async Task Writer_OfAnotherProcess_ComesBeforeReadersThatAskLater()
    {
        var (first, writer, later) = (Rig.Service(), Rig.Service(), Rig.Service());

        await Poll.UntilAsync(IsInOrderAsync, "the writer before the reader", LockRequests.Patience);

        async Task<bool> IsInOrderAsync()
        {
            var reading = (await first.AcquireAsync(Key, Reading)).Grant!;
            var writing = writer.AcquireAsync(Key, LockRequests.New(wait: Minute)).AsTask();
            await Poll.UntilAsync(
                () => Plain.KeyExistsAsync("{lock:shared}:line"), "the writer in line", LockRequests.Patience);
            await Poll.UntilAsync(() => IsRefusedAsync(first), "no further reader", LockRequests.Patience);
            var behind = later.AcquireAsync(Key, Reading).AsTask();
            Assert.False(writing.IsCompleted);
            await first.ReleaseAsync(reading);

            var next = await Task.WhenAny(writing, behind).Soon();
            var one = (await next).Grant!;
            await (next == writing ? writer : later).ReleaseAsync(one);
            var other = (await (next == writing ? behind : writing).Soon()).Grant!;
            await (next == writing ? later : writer).ReleaseAsync(other);
            Assert.True(one.Token > reading.Token || next == behind);
            Assert.True(other.Token > one.Token);
            return next == writing;
        }
    }

    [RedisFact]
    public async Task Readers_AndWriters_OfFourProcesses_KeepEachOtherOut()
    {
        var (readers, writers) = (0, 0);

        await Task.WhenAll(Enumerable.Range(0, 4).Select(WorkAsync)).Soon();

        async Task WorkAsync(int worker)
        {
            var service = Rig.Service();
            for (var round = 0; round < 40; round++)
            {
                var reads = (worker + round) % 4 != 0;
                var reply = await service.AcquireAsync(Key, reads ? Reading : LockRequests.New(wait: Minute));
                Assert.Equal(LockOutcome.Granted, reply.Outcome);
                var count = reads ? Interlocked.Increment(ref readers) : Interlocked.Increment(ref writers);
                await service.RenewAsync(Key, reply.Grant!.LeaseId, Minute);
                Assert.Equal(0, Volatile.Read(ref reads ? ref writers : ref readers));
                Assert.True(reads || count == 1, "two writers at one moment");
                _ = reads ? Interlocked.Decrement(ref readers) : Interlocked.Decrement(ref writers);
                await service.ReleaseAsync(reply.Grant);
            }
        }
    }

    [RedisFact]
    public async Task Permits_AreCountedOverProcesses()
    {
        var (one, two) = (Rig.Service(), Rig.Service());
        var first = (await one.AcquireAsync(Key, Taking(1))).Grant!;
        var second = (await two.AcquireAsync(Key, Taking(1))).Grant!;
        var third = (await one.AcquireAsync(Key, Taking(1))).Grant!;
        Assert.Equal(LockOutcome.Busy, (await two.AcquireAsync(Key, Taking(1, wait: false)).AsTask().Soon()).Outcome);
        Assert.Equal("limit", (await two.AcquireAsync(Key, Taking(1) with { Limit = 4 })).Violation?.Field);
        Assert.Equal("limit", (await Rig.Service().AcquireAsync(Key, Taking(1) with { Limit = 4 })).Violation?.Field);
        var waiting = two.AcquireAsync(Key, Taking(2)).AsTask();

        await one.ReleaseAsync(first);
        await one.ReleaseAsync(third);

        var last = (await waiting.Soon()).Grant!;
        await two.ReleaseAsync(second);
        await two.ReleaseAsync(last);
        await Poll.UntilAsync(
            async () => !await Plain.KeyExistsAsync(Lock), "the end of the last lease", LockRequests.Patience);
    }

    [RedisFact]
    public async Task Permits_OfFourProcesses_AreNeverTooMany()
    {
        var inside = 0;

        await Task.WhenAll(Enumerable.Range(0, 8).Select(WorkAsync)).Soon();

        async Task WorkAsync(int worker)
        {
            var service = worker % 2 == 0 ? Rig.Service() : Rig.Service();
            for (var round = 0; round < 20; round++)
            {
                var permits = 1 + ((worker + round) % 2);
                var reply = await service.AcquireAsync(Key, Taking(permits));
                Assert.Equal(LockOutcome.Granted, reply.Outcome);
                Assert.InRange(Interlocked.Add(ref inside, permits), 1, 3);
                await service.RenewAsync(Key, reply.Grant!.LeaseId, Minute);
                Interlocked.Add(ref inside, -permits);
                await service.ReleaseAsync(reply.Grant);
            }
        }
    }

    /// <summary>Also of its own process, which checks now and then whether others wait.</summary>
    private static async Task<bool> IsRefusedAsync(LocalLockService service)
    {
        if ((await service.AcquireAsync(Key, Reading with { Wait = TimeSpan.Zero })).Grant is not { } more)
        {
            return true;
        }

        await service.ReleaseAsync(more);
        return false;
    }

    private static LockRequest Taking(int permits, bool wait = true) =>
        LockRequests.New(wait: wait ? Minute : TimeSpan.Zero) with
        {
            Mode = LockMode.Semaphore,
            Limit = 3,
            Permits = permits,
        };

    [RedisFact]
    public async Task Redis_ThatLostTheReaders_GetsAllOfThemRestored()
    {
        var (one, two) = (Rig.Service(), Rig.Service());
        var first = (await one.AcquireAsync(Key, Reading)).Grant!;
        var second = (await two.AcquireAsync(Key, Reading)).Grant!;
        await Plain.ExecuteAsync("FLUSHALL");

        // For longer than the leases last, so that Redis is asked.
        Assert.Equal(RenewOutcome.Renewed, (await two.RenewAsync(Key, second.LeaseId, 2 * Minute)).Outcome);
        Assert.Equal(RenewOutcome.Renewed, (await one.RenewAsync(Key, first.LeaseId, 2 * Minute)).Outcome);
        await two.ReleaseAsync(second);

        Assert.True(await Plain.KeyExistsAsync(Lock));
        await one.ReleaseAsync(first);
    }
}

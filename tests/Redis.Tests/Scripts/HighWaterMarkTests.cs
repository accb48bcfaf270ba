using LockActors.Actors;
using LockActors.Engine;
using LockActors.TestKit;
using StackExchange.Redis;

namespace LockActors.Redis.Tests;

/// <summary>Fencing counters that expire early, and the high-water marks that replace them.</summary>
public sealed class HighWaterMarkTests : OneRedisTestBase
{
    private const string Fence = "{lock:once}:fence";

    private static readonly RedisKey Mark = (string)new SlotHighWaterMarks("lock:").Beside("lock:once")!;

    private static long Now => TimeProvider.System.GetUtcNow().ToUnixTimeMilliseconds() * 1000;

    /// <summary>The names are stored. These were found with another implementation of the sum.</summary>
    [Theory]
    [InlineData("lock:", "orders/42", "{lock:10215}:top")]
    [InlineData("", "Prüfung", "{16308}:top")]
    [InlineData("app:é:", "a", "{app:é:8146}:top")]
    public void HighWaterMark_IsTheSmallestNumberInTheSlotOfItsLock(string prefix, string key, string mark) =>
        Assert.Equal(mark, new SlotHighWaterMarks(prefix).Beside(prefix + key));

    [RedisTheory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Token_AfterAShortFenceHasEnded_MustExceedTheHighWaterMark(bool writesMarks)
    {
        var token = Now;
        await PlaceAsync(Store(shortFences: true), token);
        Assert.InRange((await Plain.KeyTimeToLiveAsync(Fence))!.Value.TotalMinutes, 1, 2);
        await Plain.KeyDeleteAsync(["lock:once", Fence]);
        var behind = Store(writesMarks);

        Assert.Equal(new(StoreRefusalKind.FenceTooLow, Fence: new(token)), (await PlaceAsync(behind, token)).Refusal);
        Assert.Equal(0, await Plain.KeyExistsAsync(["lock:once", Fence]));
        Assert.Equal(StoreOutcome.Done, (await PlaceAsync(behind, token + 1)).Outcome);
    }

    /// <summary>The mark stands for other locks of the slot too, whose tokens may be higher.</summary>
    [RedisFact]
    public async Task HighWaterMark_WhenALockWithAFencingCounterGetsALowerToken_DoesNotFall()
    {
        var mark = Now;
        await Plain.StringSetAsync(Mark, mark);
        await Plain.StringSetAsync(Fence, "500|500|");

        Assert.Equal(StoreOutcome.Done, (await PlaceAsync(Store(shortFences: true), mark - 9_000_000)).Outcome);

        Assert.Equal(mark, (long)await Plain.StringGetAsync(Mark));
    }

    [RedisTheory]
    [InlineData(false, 0)]
    [InlineData(true, TimeSpan.MicrosecondsPerDay)]
    [InlineData(true, 9 * TimeSpan.MicrosecondsPerSecond)]
    public async Task FencingCounter_ByDefaultOrFarAheadOfTheClock_IsLongAndRaisesNoHighWaterMark(
        bool shortFences, long ahead)
    {
        await PlaceAsync(Store(shortFences), Now + ahead);

        Assert.InRange((await Plain.KeyTimeToLiveAsync(Fence))!.Value.TotalMinutes, 59, 61);
        Assert.False(await Plain.KeyExistsAsync(Mark));
    }

    [RedisFact]
    public async Task FencingCounter_OfAUserWhoMayNotWriteHighWaterMarks_StaysLong()
    {
        await Plain.ExecuteAsync("ACL", "SETUSER", "default", "resetkeys", "~lock:once", "~{lock:once}*", "~{lock:}*");

        Assert.Equal(StoreOutcome.Done, (await PlaceAsync(Store(shortFences: true), Now)).Outcome);
        Assert.InRange((await Plain.KeyTimeToLiveAsync(Fence))!.Value.TotalMinutes, 59, 61);
    }

    [RedisFact]
    public async Task FencingCounter_ThatRefusesAToken_StaysAsItWas()
    {
        await Plain.StringSetAsync(Fence, "500|500|");

        var reply = await PlaceAsync(Store(shortFences: false), 400);

        Assert.Equal(StoreRefusalKind.FenceTooLow, reply.Refusal.Kind);
        Assert.Equal([RedisValue.Null, "500|500|"], await Plain.StringGetAsync(["lock:once", Fence]));
    }

    /// <summary>Without a fencing counter, the next renewal of the revoked lease would restore it.</summary>
    [RedisFact]
    public async Task FencingCounter_AfterALongLeaseWasRevoked_OutlastsThatLease()
    {
        var store = Store(shortFences: true);
        var revoked = LeaseWrites.Of(2) with { Ttl = TimeSpan.FromMinutes(30), Token = new(Now - 5_000_000) };
        await store.PlaceAsync("once", revoked);
        await Plain.KeyDeleteAsync("lock:once");

        await PlaceAsync(store, Now);

        Assert.InRange((await Plain.KeyTimeToLiveAsync(Fence))!.Value.TotalMinutes, 30, 31);
    }

    private static ValueTask<StoreReply> PlaceAsync(ILeaseStore store, long token) =>
        store.PlaceAsync("once", LeaseWrites.Of(1) with { Token = new(token) });

    private ILeaseStore Store(bool shortFences) => Rig.Store(options => options with { ShortFences = shortFences });
}

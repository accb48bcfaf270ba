using LockActors.Engine;
using LockActors.Redis.Redlock;
using LockActors.TestKit;
using Microsoft.Extensions.Logging.Abstractions;
using StackExchange.Redis;

namespace LockActors.Redis.Tests;

/// <summary>Every branch of every script.</summary>
public sealed partial class ScriptTests : IAsyncLifetime
{
    private const string ReadersId = "0123456789abcdef0001000000000000";
    private const string SemaphoreId = "0123456789abcdef0181000000000000";

    private static readonly LockKey Key = "script";
    private static readonly TimeSpan Timeout = TimeSpan.FromMinutes(1);

    private static readonly StoreEffect First = Effect(1, token: 100);
    private static readonly StoreEffect Second = Effect(2, token: 200);

    private readonly RedisCommands _commands = new(new RedisLeaseOptions { Masters = ["unused"] });
    private RedisRig _rig = null!;
    private RedisMaster _master = null!;
    private IDatabase _plain = null!;

    public async Task InitializeAsync()
    {
        if (RedisServer.WhyMissing is null)
        {
            _rig = await RedisRig.StartAsync();
            _plain = await _rig.PlainAsync();
            var options = new RedisLeaseOptions
            {
                Masters = [$"{_rig.Server.EndPoint},{PatientRedis.Words}"],
                YoungMasters = YoungMasters.Allow,
            };
            _master = new RedisMaster(options, LivedTimeProvider.Instance, NullLogger.Instance);
        }
    }

    public async Task DisposeAsync()
    {
        if (_rig is not null)
        {
            await _master.DisposeAsync();
            await _rig.DisposeAsync();
        }
    }

    [RedisFact]
    public async Task Place_WhereNothingIs_SetsLeaseFencingCounterAndBothTimes()
    {
        Assert.Equal(MasterResultCode.Done, (await PlaceAsync(First)).Answer);

        Assert.Equal(First.Lease.Reveal(), await _plain.StringGetAsync("lock:script"));
        Assert.InRange((await _plain.KeyTimeToLiveAsync("lock:script"))!.Value, First.Ttl / 2, First.Ttl);
        var fence = (await _plain.KeyTimeToLiveAsync("{lock:script}:fence"))!.Value;
        Assert.InRange(fence, TimeSpan.FromHours(1), TimeSpan.FromHours(1) + First.Ttl);
    }

    [RedisFact]
    public async Task Place_OfTheSameLease_IsTheSameLeaseWrite()
    {
        await PlaceAsync(First);
        await _plain.KeyExpireAsync("lock:script", First.Ttl / 2);

        Assert.Equal(MasterResultCode.Done, (await PlaceAsync(First)).Answer);
        Assert.True(await _plain.KeyTimeToLiveAsync("lock:script") > First.Ttl / 2);
    }

    [RedisFact]
    public async Task Extend_ByNothing_OnlyVerifies_AlsoALeaseMadeEndlessElsewhere()
    {
        await PlaceAsync(First);
        await _plain.KeyPersistAsync("lock:script");

        var look = await ExtendAsync(First with { Ttl = TimeSpan.Zero }, MissingLeasePolicy.Refuse);
        Assert.Equal(MasterResultCode.Done, look.Answer);
        Assert.Null(await _plain.KeyTimeToLiveAsync("lock:script"));
        Assert.True(await _plain.KeyExistsAsync("lock:script"));
        Assert.Equal(MasterResultCode.Done, (await ExtendAsync(First, MissingLeasePolicy.Refuse)).Answer);
        Assert.InRange((await _plain.KeyTimeToLiveAsync("lock:script"))!.Value, First.Ttl / 2, First.Ttl);
    }

    [RedisFact]
    public async Task Place_WhereAnotherIs_IsRefusedWithItsTime()
    {
        await PlaceAsync(First);

        var reply = await PlaceAsync(Second);

        Assert.Equal(MasterResultCode.HeldByOther, reply.Answer);
        Assert.InRange(reply.HeldFor, First.Ttl / 2, First.Ttl);
        Assert.Equal(100, reply.Fence.Value);
    }

    [RedisFact]
    public async Task Place_WhereAKeyWithoutEndIs_IsRefusedForEver()
    {
        await _plain.StringSetAsync("lock:script", "theirs");

        Assert.Equal(new MasterReply(MasterResultCode.HeldByOther, TimeSpan.MaxValue), await PlaceAsync(First));
    }

    [RedisTheory]
    [InlineData(100, 1)]
    [InlineData(99, 1)]
    [InlineData(98, 3)]
    public async Task Place_OfATokenThatIsNotHigher_IsRefusedWithTheFencingCounter(long token, int block)
    {
        await PlaceAsync(First);
        await RemoveAsync(First.Lease);

        var reply = await PlaceAsync(Effect(3, token) with { TokenBlock = block });

        Assert.Equal((MasterResultCode.FenceTooLow, 100), (reply.Answer, reply.Fence.Value));
        Assert.False(await _plain.KeyExistsAsync("lock:script"));
    }

    [RedisFact]
    public async Task Replace_OfTheLeaseThatIsThere_HandsOverInOneStep()
    {
        await PlaceAsync(First);

        Assert.Equal(MasterResultCode.Done, (await PlaceAsync(Second with { Old = First.Lease })).Answer);
        Assert.Equal(Second.Lease.Reveal(), await _plain.StringGetAsync("lock:script"));
    }

    [RedisFact]
    public async Task Replace_OfALeaseThatIsGone_Places()
    {
        Assert.Equal(MasterResultCode.Done, (await PlaceAsync(Second with { Old = First.Lease })).Answer);
    }

    [RedisFact]
    public async Task Replace_OfAnotherLease_IsRefused()
    {
        await PlaceAsync(First);

        var reply = await PlaceAsync(Second with { Old = Effect(3, 1).Lease });

        Assert.Equal(MasterResultCode.HeldByOther, reply.Answer);
        Assert.Equal(First.Lease.Reveal(), await _plain.StringGetAsync("lock:script"));
    }

    [RedisFact]
    public async Task Replace_OfALeaseExtendedElsewhere_IsRefused()
    {
        await PlaceAsync(First);

        var guarded = Second with { Old = First.Lease, OldLeftAtMost = First.Ttl / 2 };

        Assert.Equal(MasterResultCode.HeldByOther, (await PlaceAsync(guarded)).Answer);
        Assert.Equal(MasterResultCode.Done, (await PlaceAsync(guarded with { OldLeftAtMost = First.Ttl })).Answer);
    }

    [RedisFact]
    public async Task Extend_OfTheLeaseThatIsThere_SetsItsTime()
    {
        await PlaceAsync(First);

        var longer = First with { Ttl = TimeSpan.FromMinutes(5) };

        Assert.Equal(MasterResultCode.Done, (await ExtendAsync(longer, MissingLeasePolicy.Refuse)).Answer);
        Assert.True(await _plain.KeyTimeToLiveAsync("lock:script") > TimeSpan.FromMinutes(4));
    }

    [RedisFact]
    public async Task Extend_WhoseFencingCounterIsGone_WritesItAgain()
    {
        await PlaceAsync(First);
        await _plain.KeyDeleteAsync("{lock:script}:fence");

        await ExtendAsync(First, MissingLeasePolicy.Refuse);

        Assert.StartsWith("100|100|", await _plain.StringGetAsync("{lock:script}:fence"), StringComparison.Ordinal);
    }

    [RedisFact]
    public async Task Extend_WhereItIsNot_SaysWhatIsThere()
    {
        Assert.Equal(MasterResultCode.Absent, (await ExtendAsync(First, MissingLeasePolicy.Refuse)).Answer);
        Assert.Equal(MasterResultCode.PlacedAgain, (await ExtendAsync(First, MissingLeasePolicy.Place)).Answer);
        Assert.Equal(MasterResultCode.Done, (await ExtendAsync(First, MissingLeasePolicy.Place)).Answer);
        Assert.Equal(MasterResultCode.HeldByOther, (await ExtendAsync(Second, MissingLeasePolicy.Place)).Answer);
    }

    /// <summary>Without the fence, masters on which another client is about to place something would look as if they
    /// had lost the lease, and its lock would pause.</summary>
    [RedisFact]
    public async Task Extend_WhereAnotherIs_SaysHowHighTheFencingCounterIs()
    {
        await PlaceAsync(Second);

        var reply = await ExtendAsync(First with { Ttl = TimeSpan.Zero }, MissingLeasePolicy.Refuse);

        Assert.Equal((MasterResultCode.HeldByOther, 200), (reply.Answer, reply.Fence.Value));
    }

    [RedisFact]
    public async Task Extend_AfterALaterHolder_IsNotWrittenAgain()
    {
        await PlaceAsync(Second);
        await RemoveAsync(Second.Lease);

        var reply = await ExtendAsync(First, MissingLeasePolicy.Place);

        Assert.Equal((MasterResultCode.FenceTooLow, 200), (reply.Answer, reply.Fence.Value));
        Assert.False(await _plain.KeyExistsAsync("lock:script"));
    }

    [RedisFact]
    public async Task Remove_RemovesOnlyTheLeaseThatItNames()
    {
        await PlaceAsync(First);

        Assert.Equal(MasterResultCode.HeldByOther, await RemoveAsync(Second.Lease));
        Assert.Equal(MasterResultCode.HeldByOther, await RemoveAsync(First.Lease, leftAtMost: First.Ttl / 2));
        Assert.Equal(MasterResultCode.Done, await RemoveAsync(First.Lease, leftAtMost: First.Ttl));
        Assert.Equal(MasterResultCode.Absent, await RemoveAsync(First.Lease));
    }

    [RedisFact]
    public async Task Remove_OfAnEarlierLeaseWrite_LeavesTheLaterOneAlone()
    {
        var again = First with { Token = new FencingToken(150) };
        await PlaceAsync(First);
        await PlaceAsync(again);

        Assert.Equal(MasterResultCode.HeldByOther, await UndoAsync(First));
        Assert.Equal(First.Lease.Reveal(), await _plain.StringGetAsync("lock:script"));
        Assert.Equal(MasterResultCode.Done, await UndoAsync(again));
    }

    [RedisFact]
    public async Task Cleanup_OfALostRound_LeavesTheNextRoundOfTheSameLeaseAlone()
    {
        var cleanup = new RedlockCleanup(_commands, LivedTimeProvider.Instance, NullLogger.Instance);
        await PlaceAsync(First);
        await PlaceAsync(First with { Token = new FencingToken(150) });

        await cleanup.RunAsync([_master], Key, First, Timeout);

        Assert.Equal(First.Lease.Reveal(), await _plain.StringGetAsync("lock:script"));
    }

    [RedisTheory]
    [InlineData(null)]
    [InlineData(LockReading.Placeholder)]
    [InlineData("third party")]
    public async Task Revoke_WhereAnEarlierLeaseOrAnotherValueIs_KeepsTheRevokedLeaseOut(string? value)
    {
        await (value is null ? PlaceAsync(First) : (Task)_plain.StringSetAsync("lock:script", value));

        await RunAsync(_commands.Revoke(Key, Second));

        var state = (await _master.LoadAsync(_commands.Load(Key), Timeout))!.Value;
        Assert.Equal((value ?? First.Lease.Reveal(), value is null), (state.Held, state.IsLease));
        await _plain.KeyDeleteAsync("lock:script");
        Assert.Equal(MasterResultCode.Absent, (await ExtendAsync(Second, MissingLeasePolicy.PutBack)).Answer);
        Assert.Equal(MasterResultCode.FenceTooLow, (await ExtendAsync(Second, MissingLeasePolicy.Place)).Answer);
    }

    /// <summary>After a data loss, a process with outdated memory has restored an earlier lease, which has ended since.
    /// A counter that is one above the token is the mark of a revoke.</summary>
    [RedisTheory]
    [InlineData(SemaphoreId, 5000, true)]
    [InlineData(SemaphoreId, 201, false)]
    [InlineData(ReadersId, 202, true)]
    public async Task Extend_AfterAnEarlierLeaseHasRaisedTheCounter_RestoresALeaseThatWasNotRevoked(
        string earlier, long counter, bool isRestored)
    {
        var outdated = First with { Lease = LeaseId.FromBits(Guid.Parse(earlier)), Fence = new(counter) };
        await ExtendAsync(outdated, MissingLeasePolicy.PutBack);
        await RemoveAsync(outdated.Lease);

        Assert.Equal(MasterResultCode.FenceTooLow, (await ExtendAsync(Second, MissingLeasePolicy.Place)).Answer);
        var reply = await ExtendAsync(Second, MissingLeasePolicy.Place, isReclaim: true);

        Assert.Equal(isRestored ? MasterResultCode.PlacedAgain : MasterResultCode.FenceTooLow, reply.Answer);
        var record = (string)(await _plain.StringGetAsync("{lock:script}:fence"))!;
        Assert.Equal(isRestored ? Second.Token.Value : counter, FenceRecord.TokenOf(record).Value);
    }

    [RedisFact]
    public async Task Extend_AfterALaterSemaphore_DoesNotRestoreTheLease()
    {
        var later = Second with { Lease = LeaseId.FromBits(Guid.Parse(SemaphoreId)), Fence = new(5000) };
        await PlaceAsync(later);
        await RemoveAsync(later.Lease);

        var reply = await ExtendAsync(First, MissingLeasePolicy.Place, isReclaim: true);

        Assert.Equal(MasterResultCode.FenceTooLow, reply.Answer);
    }

    /// <summary>If it stayed without its record, a catch-up would take it for the key of another program.</summary>
    [RedisFact]
    public async Task Revoke_OnAMasterThatMissedTheRenameOfASharedLease_RemovesItUnderItsEarlierId()
    {
        var shared = First with { Lease = LeaseId.FromBits(Guid.Parse("0123456789abcdef0001000000000000")) };
        await PlaceAsync(shared);

        var renamed = LeaseId.FromBits(Guid.Parse("0123456789abcdef0002000000000000"));
        await RunAsync(_commands.Revoke(Key, shared with { Lease = renamed }));

        Assert.False(await _plain.KeyExistsAsync("lock:script"));
        Assert.Equal(MasterResultCode.FenceTooLow, (await ExtendAsync(shared, MissingLeasePolicy.Place)).Answer);
    }

    [RedisFact]
    public async Task Revoke_WhereALaterLeaseIs_LeavesItsRecordAlone()
    {
        await PlaceAsync(Second);

        await RunAsync(_commands.Revoke(Key, First));

        Assert.Equal(FenceRecord.Of(Second), await _plain.StringGetAsync("{lock:script}:fence"));
    }

    [RedisFact]
    public async Task Load_AnswersWhatIsThere()
    {
        Assert.Equal(new MasterState("", TimeSpan.Zero, ""), await _master.LoadAsync(_commands.Load(Key), Timeout));
        await PlaceAsync(First with { Holder = HolderName.Parse("a|b") });

        var state = (await _master.LoadAsync(_commands.Load(Key), Timeout))!.Value;
        var lease = FenceRecord.LeaseOf(state.Fence, state.Held, state.Left)!;

        Assert.Equal((First.Lease, First.Token, "a|b"), (lease.Lease, lease.Token, lease.Holder.Value));
        Assert.Equal(First.Request, lease.Request);
        Assert.InRange(lease.Left, First.Ttl / 2, First.Ttl);
    }

    private static StoreEffect Effect(int number, long token) => new()
    {
        Lease = Some.Lease(number),
        Request = Some.Request(number),
        Token = new FencingToken(token),
        TokenBlock = 1,
        Ttl = TimeSpan.FromMinutes(2),
        OldLeftAtMost = TimeSpan.MaxValue,
    };

    private Task<MasterReply> RunAsync(LeaseCommand command) => _master.RunAsync(command, Timeout).AsTask();

    private Task<MasterReply> PlaceAsync(StoreEffect effect) => RunAsync(_commands.Place(Key, effect));

    private Task<MasterReply> ExtendAsync(StoreEffect effect, MissingLeasePolicy ifMissing, bool isReclaim = false) =>
        RunAsync(_commands.Extend(Key, effect, ifMissing, isReclaim));

    private async Task<MasterResultCode> UndoAsync(StoreEffect placing) => (await RunAsync(
        _commands.Remove(Key, placing.Lease, TimeSpan.MaxValue, placing.Fence.Value))).Answer;

    private async Task<MasterResultCode> RemoveAsync(LeaseId lease, TimeSpan? leftAtMost = null) =>
        (await RunAsync(_commands.Remove(Key, lease, leftAtMost ?? TimeSpan.MaxValue))).Answer;
}

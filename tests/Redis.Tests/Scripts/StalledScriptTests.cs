using LockActors.Engine;
using LockActors.Redis.Scripts;
using LockActors.TestKit;
using StackExchange.Redis;

namespace LockActors.Redis.Tests;

/// <summary>Before Redis 7.2, the clock runs on while a script stalls. Each test puts a stall before every command of
/// a script in turn.</summary>
public sealed class StalledScriptTests : IAsyncLifetime
{
    private const string Lock = "lock:k";
    private const long Stall = 60_000;
    private const long Ttl = 600_000;

    /// <summary>Advances the script's clock by STALL before its command number AT, and counts its commands. Keys keep
    /// their expiry on the real clock.</summary>
    private const string StallingClock =
        """
        local real, commands = redis, 0
        local function stalling(run)
          return function(command, ...)
            commands = commands + 1
            real.call('SET', 'commands', commands)
            local lead, arguments = commands >= AT and STALL or 0, {...}
            for i, word in ipairs(arguments) do
              if word == 'PX' or (command == 'PEXPIRE' and i == 1) then
                arguments[i + 1] = string.format('%d', arguments[i + 1] + lead)
              end
            end
            local reply = run(command, unpack(arguments))
            if command == 'TIME' then return {reply[1] + lead / 1000, reply[2]} end
            return command == 'PTTL' and reply > 0 and math.max(0, reply - lead) or reply
          end
        end
        local redis = {call = stalling(real.call), pcall = stalling(real.pcall)}

        """;

    private static readonly LockKey Key = "k";
    private static readonly LeaseId Scope = Parse("11111111111111111111111111111111");
    private static readonly LeaseId Readers = Parse("aaaaaaaaaaaaaaaa0001000000000000");
    private static readonly LeaseId OtherReaders = Parse("bbbbbbbbbbbbbbbb0001000000000000");
    private static readonly LeaseId Permits = Parse("aaaaaaaaaaaaaaaa0080000000000000");
    private static readonly LeaseId OtherPermits = Parse("bbbbbbbbbbbbbbbb0080000000000000");

    private readonly RedisCommands _commands = new(new RedisLeaseOptions { Masters = ["unused"] });
    private readonly SharedWaitQueue _queue = new("lock:", database: 0, TimeProvider.System);
    private RedisRig? _rig;
    private IDatabase _plain = null!;

    public async Task InitializeAsync()
    {
        if (RedisServer.WhyMissing is null)
        {
            _rig = await RedisRig.StartAsync();
            _plain = await _rig.PlainAsync();
        }
    }

    public Task DisposeAsync() => _rig?.DisposeAsync().AsTask() ?? Task.CompletedTask;

    [RedisTheory]
    [InlineData(LockMode.Exclusive)]
    [InlineData(LockMode.Shared)]
    [InlineData(LockMode.Semaphore)]
    public Task Load_ThatStalls_TrustsTheJournal(LockMode mode) =>
        WithEachStallAsync(LeaseOf(mode), async at => AssertKnowsHolders(await LoadAsync(at), LeaseOf(mode), at));

    /// <summary>A process without journals has extended the lease, by less than the stall.</summary>
    [RedisFact]
    public Task Load_ThatStalls_DoesNotTrustAJournalThatItsLeaseOutlasts() =>
        WithEachStallAsync(Readers, async at =>
        {
            await ExpireAsync(Lock, await ExpiryOfAsync(Lock) + (Stall / 2));

            var state = await LoadAsync(at);

            Assert.True(EarlyOf(state, Readers) > Stall / 4, $"A stall at command {at} hides the extension.");
        });

    [RedisTheory]
    [InlineData(0)]
    [InlineData(Stall / 2)]
    public Task ReadForACopy_ThatStalls_ReportsHowEarlyTheJournalExpires(long early) =>
        WithEachStallAsync(Readers, async at =>
        {
            await ExpireAsync(JournalKeyOf(Readers), await ExpiryOfAsync(Lock) - early);

            var locks = await RunAsync(
                LeaseScripts.CatchUp.Text,
                [Lock, $"{{{Lock}}}:fence", $"{{{Lock}}}:young"],
                ["read locks", "", "process", 1, 1, 1, RedisValue.Null],
                at);

            Assert.InRange((long)locks[0][8], early - 1, early + (Stall / 4));
        });

    [RedisTheory]
    [InlineData(LockMode.Shared)]
    [InlineData(LockMode.Semaphore)]
    public Task Join_ThatStalls_KeepsTheExpiryAndTheJournalOfAnotherService(LockMode mode) =>
        WithEachStallAsync(LeaseOf(mode), async at =>
        {
            var joiner = EffectOf(mode == LockMode.Shared ? OtherReaders : OtherPermits, Ttl / 2);
            var expiry = await ExpiryOfAsync(Lock);

            await RunAsync(_commands.Queue(Key, joiner, _queue), at);
            var joined = await LoadAsync();
            await RunAsync(_commands.PassOn(Key, joiner, _queue));

            Assert.Equal(2, joined.ToStoredState().Readers.Count);
            AssertKnowsHolders(joined, LeaseOf(mode), at);
            AssertKnowsHolders(await LoadAsync(), LeaseOf(mode), at);
            Assert.InRange(await ExpiryOfAsync(Lock), expiry - 1, expiry + (Stall / 2));
        });

    [RedisTheory]
    [InlineData(LockMode.Shared)]
    [InlineData(LockMode.Semaphore)]
    public Task Release_ThatStalls_KeepsTheJournalOfAnotherService(LockMode mode) =>
        WithEachStallAsync(LeaseOf(mode), async at =>
        {
            var joiner = EffectOf(mode == LockMode.Shared ? OtherReaders : OtherPermits, Ttl / 2);
            await RunAsync(_commands.Queue(Key, joiner, _queue));

            await RunAsync(_commands.PassOn(Key, joiner, _queue), at);

            AssertKnowsHolders(await LoadAsync(), LeaseOf(mode), at);
        });

    [RedisFact]
    public Task Upgrade_ThatStallsAndIsRefused_KeepsTheJournal() => WithEachStallAsync(Readers, async at =>
    {
        var withALowToken = EffectOf(Scope, Ttl) with { Old = Readers, Token = new(1) };

        await RunAsync(_commands.Queue(Key, withALowToken, _queue), at);

        AssertKnowsHolders(await LoadAsync(), Readers, at);
    });

    [RedisFact]
    public async Task Join_OnARedisWithoutPxat_SetsARelativeExpiry()
    {
        await RunAsync(_commands.Queue(Key, EffectOf(Readers, Ttl), _queue));
        var expiry = await ExpiryOfAsync(Lock);
        var refused = LeaseScripts.Leases.Text.Replace("'PXAT'", "'UNKNOWN'", StringComparison.Ordinal);

        await RunAsync(_commands.Queue(Key, EffectOf(OtherReaders, Ttl / 2), _queue), script: refused);

        Assert.Equal(2, (await LoadAsync()).ToStoredState().Readers.Count);
        Assert.InRange(await ExpiryOfAsync(Lock), expiry - 1, expiry + Stall);
    }

    private static LeaseId Parse(string text) =>
        LeaseId.TryParse(text, out var lease) ? lease : throw new FormatException(text);

    private static LeaseId LeaseOf(LockMode mode) =>
        mode == LockMode.Exclusive ? Scope : mode == LockMode.Shared ? Readers : Permits;

    private static string JournalKeyOf(LeaseId lease) => $"{{{Lock}}}:holders:{lease.Reveal()[..16]}";

    private static StoreEffect EffectOf(LeaseId lease, long ttl) => LeaseWrites.Of(1) with
    {
        Lease = lease,
        Ttl = TimeSpan.FromMilliseconds(ttl),
        Limit = lease == Permits || lease == OtherPermits ? 2 : 0,
        Permits = lease == Permits || lease == OtherPermits ? 1 : 0,
    };

    /// <summary>By how many milliseconds a lease outlasts its journal. Above 100, its holders count as unknown.
    /// </summary>
    private static double EarlyOf(MasterState state, LeaseId lease) =>
        state.CopyJournalOf(lease)!.Early.TotalMilliseconds;

    private static void AssertKnowsHolders(MasterState state, LeaseId lease, int at) =>
        Assert.True(EarlyOf(state, lease) < Stall / 4, $"A stall at command {at} hides the holders.");

    /// <summary>Runs a test on a new lease with a journal, until its stall comes after the script's last command.
    /// </summary>
    private async Task WithEachStallAsync(LeaseId lease, Func<int, Task> test)
    {
        var at = 0;
        do
        {
            await _plain.ExecuteAsync("FLUSHDB");
            await RunAsync(_commands.Queue(Key, EffectOf(lease, Ttl), _queue));
            await _plain.StringSetAsync(JournalKeyOf(lease), $"C1 0 {Ttl} 0 0 0 {lease.Reveal()} 1\n");
            await ExpireAsync(JournalKeyOf(lease), await ExpiryOfAsync(Lock));
            await test(++at);
        }
        while (at <= (int)await _plain.StringGetAsync("commands"));
    }

    private async Task<long> ExpiryOfAsync(string key) => (long)await _plain.ExecuteAsync("PEXPIRETIME", key);

    private Task<RedisResult> ExpireAsync(string key, long at) => _plain.ExecuteAsync("PEXPIREAT", key, at);

    private async Task<MasterState> LoadAsync(int stallAt = 0) =>
        MasterState.Of((await RunAsync(_commands.Load(Key), stallAt))[0])!.Value;

    private Task<RedisResult> RunAsync(LeaseCommand command, int stallAt = 0, string? script = null) => RunAsync(
        script ?? LeaseScripts.Leases.Text,
        command.Keys,
        [$"{command.Letter}", "", "", .. command.Values, RedisValue.Null],
        stallAt);

    /// <param name="stallAt">The number of the command before which the script stalls, or 0 for none.</param>
    private async Task<RedisResult> RunAsync(string script, RedisKey[] keys, RedisValue[] values, int stallAt)
    {
        var clock = StallingClock.Replace(" AT ", $" {stallAt} ", StringComparison.Ordinal)
            .Replace("STALL", $"{Stall}", StringComparison.Ordinal);
        values[^1] = "call";
        var reply = await _plain.ScriptEvaluateAsync((stallAt > 0 ? clock : "") + script, keys, values);
        return reply.Length < 0 ? reply : reply[0];
    }
}

using System.Text;
using LockActors.Redis.Scripts;
using StackExchange.Redis;

namespace LockActors.Redis.Redlock;

/// <summary>Reads and writes one run of a quorum's master with <c>catch-up.lua</c>.</summary>
/// <remarks>Names and values are Latin-1 strings, so that the bytes of third-party clients are kept.</remarks>
/// <param name="process">Identifies this process in its claim to the copy.</param>
internal sealed class RedisCatchUpMaster(
    RedisMaster master, MasterRun run, string process, RedisLeaseOptions options, TimeProvider time) : ICatchUpMaster
{
    /// <summary>A failed call ends the whole copy, so it gets more time than a lease command.</summary>
    private static readonly TimeSpan MinTimeout = TimeSpan.FromSeconds(5);

    private readonly RedisKey[] _record = new QuorumRecord(options.KeyPrefix).Keys;

    private TimeSpan Timeout => options.CommandTimeout > MinTimeout ? options.CommandTimeout : MinTimeout;

    public IAsyncEnumerable<string[]> ScanLocksAsync() => ScanAsync(options.KeyPrefix, static _ => true);

    public IAsyncEnumerable<string[]> ScanCountersAsync() => ScanAsync($"{{{options.KeyPrefix}", IsCounter);

    public async Task<LockReading[]> ReadLocksAsync(IReadOnlyList<string> names)
    {
        var locks = await RunAsync("read locks", [.. names.SelectMany(KeysOfLock)]).ConfigureAwait(false);
        return [.. ((RedisResult[])locks!).Select(ReadLock)];
    }

    public async Task<CounterReading[]> ReadCountersAsync(IReadOnlyList<string> names)
    {
        var counters = await RunAsync("read counters", [.. names.Select(KeyOf)]).ConfigureAwait(false);
        return
        [
            .. names.Zip((RedisResult[])counters!, static (name, counter) => new CounterReading(
                    name, TextOf(counter[0]), (long)counter[1] < 0 ? null : TimeOf(counter[1])))
                .Where(static counter => FenceRecord.TokenOf(counter.Text).Value > 0),
        ];
    }

    public Task ClaimAsync() => RunAsync("claim", _record);

    /// <summary>Gives up the claim, so that another process can try at once.</summary>
    public Task ResignAsync() => RunAsync("resign", _record);

    public async Task<bool[]> WriteLocksAsync(IReadOnlyList<CatchUpWrite> writes)
    {
        var results = await RunAsync(
                "write locks",
                [.. _record, .. writes.SelectMany(static write => KeysOfLock(write.Name))],
                [.. writes.SelectMany(ValuesOf)])
            .ConfigureAwait(false);
        return (bool[])results!;
    }

    public Task RaiseCountersAsync(IReadOnlyList<CounterReading> counters) => RunAsync(
        "raise counters",
        [.. _record, .. counters.Select(static counter => KeyOf(counter.Name))],
        [.. counters.SelectMany(ValuesOf)]);

    public Task AdmitAsync() => RunAsync("admit", _record);

    private static RedisKey KeyOf(string name) => Encoding.Latin1.GetBytes(name);

    private static RedisKey[] KeysOfLock(string name) =>
        [KeyOf(name), KeyOf($"{{{name}}}:fence"), KeyOf($"{{{name}}}:young")];

    private static RedisValue BytesOf(string? text) => Encoding.Latin1.GetBytes(text ?? "");

    private static string TextOf(RedisResult bytes) => Encoding.Latin1.GetString((byte[]?)bytes ?? []);

    private static TimeSpan TimeOf(RedisResult milliseconds) => TtlConverter.In(Math.Max(0, (long)milliseconds));

    private static long Milliseconds(TimeSpan span) => Math.Max(1, (long)span.TotalMilliseconds);

    /// <summary>The tag of a high-water mark is the key prefix and a number.</summary>
    private bool IsCounter(string name) => RedisKeys.IsCounter(name) && (
        name.EndsWith(":fence", StringComparison.Ordinal)
        || name[(1 + Encoding.UTF8.GetByteCount(options.KeyPrefix))..name.LastIndexOf('}')].All(char.IsAsciiDigit));

    private LockReading ReadLock(RedisResult fields) =>
        new(TextOf(fields[0]), TimeOf(fields[1]), TextOf(fields[2]), TimeOf(fields[3]))
        {
            IsData = (long)fields[1] == 0 && TextOf(fields[0]).Length > 0,
            IsOverlong = TimeOf(fields[1]) > options.MaxTtl + Drift.Of(options.MaxTtl),
            IsMarked = (bool)fields[4],
            KeptFence = TextOf(fields[5]),
            Journal = fields.Length > 6 ? new(TextOf(fields[6]), (long)fields[7], TimeOf(fields[8])) : null,
        };

    private static RedisValue[] ValuesOf(CounterReading counter) =>
        [BytesOf(counter.Text), counter.Left is { } left ? Milliseconds(left) : -1];

    private static RedisValue[] ValuesOf(CatchUpWrite write) =>
    [
        BytesOf(write.Seen.Value),
        BytesOf(write.Seen.Fence),
        BytesOf(write.Wanted.Value),
        Milliseconds(write.Wanted.Left),
        BytesOf(write.Wanted.Fence),
        Milliseconds(write.Wanted.FenceLeft),
        BytesOf(write.Wanted.Journal?.Text),
        write.Wanted.Journal?.Version ?? 0,
        (long)(write.Wanted.Journal?.Early.TotalMilliseconds ?? 0),
    ];

    private async IAsyncEnumerable<string[]> ScanAsync(string beginning, Func<string, bool> isWanted)
    {
        var connection = await CallAsync(master.Link.ConnectAsync).ConfigureAwait(false);
        var scan = new ScanCursor(
            KeyScanner.MasterOf(connection), connection.GetDatabase().Database, beginning, ScanCursor.LargePageSize);
        while (!scan.IsAtEnd)
        {
            var page = await CallAsync(scan.NextAsync).ConfigureAwait(false);
            yield return [.. page.Select(TextOf).Where(isWanted)];
        }

        await RunAsync("check", []).ConfigureAwait(false);
    }

    private async Task<RedisResult> RunAsync(string verb, RedisKey[] keys, RedisValue[]? arguments = null)
    {
        RedisValue[] values =
        [
            verb, run.Id, process, Milliseconds(MasterCopier.ClaimTtl), Milliseconds(options.MaxTtl),
            Milliseconds(run.UptimeAsSpare + options.MaxTtl), .. arguments ?? [], RedisValue.Null,
        ];
        var reply = await CallAsync(async () => await master.Link.EvaluateAsync(
                await master.Link.ConnectAsync().ConfigureAwait(false), LeaseScripts.CatchUp, values, keys)
            .ConfigureAwait(false)).ConfigureAwait(false);
        return reply == RedisScript.Done || reply.Length >= 0 ? reply : throw RefusalOf((string?)reply);
    }

    private CatchUpException RefusalOf(string? word) => word switch
    {
        "restarted" => new($"{master.Name} has restarted during the copy"),
        OutdatedClients.Reply => new(OutdatedClients.WhyNoCatchUp),
        "old enough" => new($"the uptime of {master.Name} is about to reach MaxTtl"),
        _ => new($"another process has {word} {master.Name}") { IsSuperseded = true },
    };

    private async Task<T> CallAsync<T>(Func<Task<T>> call)
    {
        try
        {
            return await call().Observed().WaitAsync(Timeout, time).ConfigureAwait(false);
        }
        catch (Exception error) when (RedisMaster.IsFailure(error))
        {
            throw new CatchUpException($"{master.Name}: {ScanCursor.CauseOf(master, error, Timeout)}");
        }
    }
}

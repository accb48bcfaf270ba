using LockActors.Engine;
using LockActors.Redis;
using LockActors.Redis.Redlock;
using LockActors.Redis.Scripts;
using LockActors.TestKit;
using Microsoft.Extensions.Logging.Abstractions;
using StackExchange.Redis;

namespace LockActors.Simulation.CatchingUp;

/// <summary>Runs the commands of the simulation with the product's Lua scripts, on a real Redis.</summary>
internal sealed class RealScripts(RedisMaster master, IDatabase database, MasterRun run, RedisLeaseOptions options)
    : IAsyncDisposable
{
    public static readonly TimeSpan MaxTtl = TimeSpan.FromHours(2);

    private readonly RedisCommands _commands = new(options);

    public IDatabase Database => database;

    public RedisCatchUpMaster CatchUp { get; } = new(master, run, "process", options, LivedTimeProvider.Instance);

    public static async Task<RealScripts> ConnectAsync(RedisServer server)
    {
        var options = new RedisLeaseOptions
        {
            Masters = [server.EndPoint],
            CommandTimeout = TimeSpan.FromSeconds(30),
            MaxTtl = MaxTtl,
            YoungMasters = YoungMasters.Allow,
        };
        var master = new RedisMaster(options, LivedTimeProvider.Instance, NullLogger.Instance);
        var database = (await master.Link.ConnectAsync()).GetDatabase();
        var runId = await database.ScriptEvaluateAsync(
            "return string.match(redis.call('INFO', 'server'), 'run_id:(%x+)')");
        return new(master, database, new($"{runId}", IsCluster: false, default, FollowsAnother: false), options);
    }

    public string NameOf(string key) => _commands.NameOf(LockKey.Parse(key));

    /// <param name="role">A role of <c>young-masters.lua</c>, or null on a voter.</param>
    public Task<MasterResultCode> RunAsync(Command command, string? role, MissingLeasePolicy ifMissing)
    {
        var call = Encode(command, ifMissing);
        if (role is not null)
        {
            call = call.OnYoungMaster(
                role == "count" ? call.With(MissingLeasePolicy.Refuse) : call, role, options.MaxTtl);
        }

        return RunAsync(call);
    }

    /// <returns>Whether the lease was written.</returns>
    public async Task<bool> RepairAsync(string key, LockReading seen, LockReading wanted)
    {
        var repair = _commands.Repair(
            LockKey.Parse(key), IdOf(wanted.Value), StateOf(seen), StateOf(wanted), wanted.Journal);
        return await RunAsync(repair) == MasterResultCode.Done;
    }

    public ValueTask DisposeAsync() => master.DisposeAsync();

    private static MasterState StateOf(LockReading reading) => new(reading.Value, reading.Left, reading.Fence);

    private async Task<MasterResultCode> RunAsync(LeaseCommand call)
    {
        var replies = await LeaseScripts.Leases.RunAsync(
            database, call.Keys, [$"{call.Letter}", "", "", .. call.Values, .. call.JournalValues, RedisValue.Null]);
        return replies == RedisScript.Done ? MasterResultCode.Done : (MasterResultCode)(int)replies[0][0];
    }

    private static LeaseId IdOf(string? lease) => LeaseId.TryParse(lease, out var id) ? id : default;

    private LeaseCommand Encode(Command command, MissingLeasePolicy ifMissing)
    {
        var key = LockKey.Parse(command.Key);
        var journal = CopyScript.JournalOf(command.Lease, command.Version);
        var effect = new StoreEffect
        {
            Lease = IdOf(command.Lease),
            Old = IdOf(command.Replaces),
            OldLeftAtMost = TimeSpan.FromDays(1),
            Token = new(command.Token),
            TokenBlock = 1,
            Ttl = command.Ttl,
            Journal = journal is null
                ? null
                : new(previous: null, latest: journal.Text, commit: new() { Version = command.Version })
                {
                    FormerVersion = command.Version,
                },
        };
        return command.Kind switch
        {
            CommandKind.Place => _commands.Place(key, effect),
            CommandKind.Extend => _commands.Extend(key, effect, ifMissing),
            CommandKind.Remove => _commands.Remove(key, effect.Lease, TimeSpan.MaxValue),
            _ => _commands.Revoke(key, effect),
        };
    }
}

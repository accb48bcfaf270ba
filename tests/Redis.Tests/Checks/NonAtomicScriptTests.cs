using LockActors.Redis.Scripts;
using LockActors.TestKit;
using StackExchange.Redis;

namespace LockActors.Redis.Tests;

/// <summary>Garnet without <c>--lua-transaction-mode</c> runs the commands of other clients within a script.</summary>
public sealed class NonAtomicScriptTests
{
    /// <summary>Lets a rival take the lock just after the script has read that it is free.</summary>
    private const string RivalAfterRead =
        """
        local server = redis
        local redis = {call = server.call}
        function redis.pcall(command, ...)
          local reply = server.pcall(command, ...)
          if command == 'GET' and ... == KEYS[1] then server.call('SET', KEYS[1], 'rival', 'NX', 'PX', 600000) end
          return reply
        end

        """;

    [RedisFact]
    public async Task Place_WhenARivalWritesAfterTheLockWasRead_IsRefusedAndWritesNoFencingCounter()
    {
        await using var rig = await RedisRig.StartAsync();
        var plain = await rig.PlainAsync();
        RedisKey[] keys = ["lock:a", "{lock:a}:fence"];

        // The last argument of the verb selects ShortFences, which reads the lock before it writes it.
        RedisValue[] place = ["lease", 600_000, 5, 5, "5|5", 600_000, "", -1, 0, "mark", 1];
        var reply = await plain.ScriptEvaluateAsync(
            RivalAfterRead + LeaseScripts.Leases.Text, keys, ["P", "", "", .. place, "call"]);

        Assert.Equal(["rival", RedisValue.Null], await plain.StringGetAsync(keys));
        Assert.Equal(MasterResultCode.HeldByOther, (MasterResultCode)(int)reply[0][0][0]);
    }
}

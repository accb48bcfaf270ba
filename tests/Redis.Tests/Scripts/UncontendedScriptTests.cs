using System.Text.RegularExpressions;
using LockActors.Redis.Scripts;
using LockActors.TestKit;
using StackExchange.Redis;

namespace LockActors.Redis.Tests;

/// <summary>The part of the script that serves uncontended calls saves commands, and changes no outcome.</summary>
public sealed partial class UncontendedScriptTests
{
    private const int Ttl = 600_000;
    private const string SharedLease = "aaaaaaaaaaaaaaaa0001000000000000";

    /// <summary>Stops the script's clock: no key lasts less than ten minutes, and times left are rounded up to that.
    /// </summary>
    private const string FixedTime =
        """
        local function timeless(run)
          return function(command, ...)
            if command == 'TIME' then return {'1', '1000'} end
            local arguments = {...}
            for i, word in ipairs(arguments) do
              if word == 'PX' then arguments[i + 1] = math.max(600000, tonumber(arguments[i + 1])) end
            end
            local reply = run(command, unpack(arguments))
            return command == 'PTTL' and reply > 0 and math.ceil(reply / 600000) * 600000 or reply
          end
        end
        local redis = {call = timeless(redis.call), pcall = timeless(redis.pcall)}

        """;

    /// <summary>Every key with its value, and its time left.</summary>
    private const string Dump =
        """
        local lines = redis.call('KEYS', '*')
        table.sort(lines)
        for i, key in ipairs(lines) do
          local value = redis.pcall('GET', key)
          lines[i] = key .. ' ' .. (type(value) == 'string' and value or 'list') .. ' ' .. redis.call('PTTL', key)
        end
        return table.concat(lines, '\n')
        """;

    private static readonly string[] Locks = ["a", "b", "c"];
    private static readonly string[] Leases = [new('1', 32), new('2', 32), SharedLease];

    /// <summary>Any epoch, two of a lease without a journal, and one with the known holds of a scope.</summary>
    private static readonly string[] Epochs = ["0", "1", "2", $"1 {new string('3', 32)}"];

    [RedisFact]
    [Trait(TestLength.Name, TestLength.Medium)]
    public async Task Batch_OfAnyCallsOnAnyKeys_HasTheOutcomeThatTheVerbsAloneHave()
    {
        await using var rig = await RedisRig.StartAsync();
        var plain = await rig.PlainAsync();
        var verbsAlone = LeaseScripts.Leases.Text.Replace(
            LeaseScripts.FastPath,
            "local sub, try_place, try_release = string.sub, function() end, function() end\n",
            StringComparison.Ordinal);
        Assert.NotEqual(LeaseScripts.Leases.Text, verbsAlone);

        for (var seed = 1; seed <= TestLength.Of(600, 20_000); seed++)
        {
            var expected = await OutcomeAsync(plain, verbsAlone, seed);

            Assert.Equal(expected, await OutcomeAsync(plain, LeaseScripts.Leases.Text, seed));
        }
    }

    [RedisTheory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Pairs_OnANewKeyAndOnARecurringOne_NeedSixAndFiveCommandsAndNoVerb(bool byGrain)
    {
        await using var rig = await RedisRig.StartAsync();
        var plain = await rig.PlainAsync();
        var withoutVerbs =
            LeaseScripts.Leases.Text.Replace("dispatch or load_verbs()", "nil", StringComparison.Ordinal);
        Assert.NotEqual(LeaseScripts.Leases.Text, withoutVerbs);
        var release = byGrain ? ReleaseByGrain("a", Leases[0], unshared: 1) : Release("a", Leases[0]);
        await plain.ExecuteAsync("CONFIG", "RESETSTAT");

        await RunAsync(plain, withoutVerbs, [Place("a", Leases[0], 5), release, Place("a", Leases[0], 6), release]);

        string[] commands = ["get", "mget", "set", "del", "pttl", "pexpire", "time"];
        Assert.Equal(6 + 5, commands.Sum((await CommandCounts.ReadAsync(plain)).Of));
        Assert.Equal([RedisValue.Null, $"6|6|{Leases[0]}"], await plain.StringGetAsync(["a", "{a}:fence"]));
    }

    private static Call Place(string name, string lease, int token) => new(
        'F', [name, $"{{{name}}}:fence"], [lease, Ttl, token, $"{token}|{token}|{lease}", Ttl, $"{{{name}}}:top"]);

    private static Call Release(string name, string lease, int mostLeft = -1) =>
        new('N', [name, $"{{{name}}}:line"], [lease, mostLeft, "channel"]);

    private static Call ReleaseByGrain(string name, string lease, int unshared, string epoch = "0") =>
        new('M', [name, $"{{{name}}}:fence", $"{{{name}}}:line"], [lease, unshared, "channel", epoch, -1]);

    private static Call AnyCall(Random random)
    {
        var name = Locks[random.Next(Locks.Length)];
        var lease = Leases[random.Next(Leases.Length)];
        return random.Next(14) switch
        {
            < 4 => Place(name, lease, token: random.Next(4, 12)),
            < 8 => Release(name, lease),
            8 => Release(name, lease, mostLeft: 1000),
            9 => new('R', [name, $"{{{name}}}:fence"], [lease, -1, -1, 0]),
            _ => ReleaseByGrain(name, lease, unshared: random.Next(-1, 3), Epochs[random.Next(Epochs.Length)]),
        };
    }

    /// <summary>Gives a key one of some values, or makes it a list, or leaves it out.</summary>
    private static Task SetAnyAsync(IDatabase plain, Random random, string key, params string[] values)
    {
        var choice = random.Next(2 * (values.Length + 1));
        if (choice == values.Length)
        {
            return plain.ListLeftPushAsync(key, "another type");
        }

        var expiry = TimeSpan.FromMilliseconds(2 * Ttl);
        return choice < values.Length ? plain.StringSetAsync(key, values[choice], expiry) : Task.CompletedTask;
    }

    /// <summary>The replies to a random batch on random keys, and the keys afterwards.</summary>
    private static async Task<string> OutcomeAsync(IDatabase plain, string script, int seed)
    {
        var random = new Random(seed);
        List<Task> setup = [plain.ExecuteAsync("FLUSHDB")];
        foreach (var name in Locks)
        {
            setup.Add(SetAnyAsync(plain, random, name, Leases));
            setup.Add(SetAnyAsync(plain, random, $"{{{name}}}:fence", "3", "6|6|x", "5|4|x", "10|10|x", "text"));
            setup.Add(SetAnyAsync(plain, random, $"{{{name}}}:top", "5", "6", "text"));
            setup.Add(SetAnyAsync(plain, random, $"{{{name}}}:master", new string('a', 40), "text"));
            setup.Add(SetAnyAsync(plain, random, $"{{{name}}}:holders:{SharedLease[..16]}", "journal"));
            if (random.Next(3) == 0)
            {
                setup.Add(plain.StringSetAsync($"{{{name}}}:line", "1 waiter 9000000000000"));
            }
        }

        await Task.WhenAll(setup);
        Call[] calls = [.. Enumerable.Range(0, random.Next(1, 7)).Select(_ => AnyCall(random))];
        var reply = await RunAsync(plain, FixedTime + script, calls);
        return $"seed {seed}: {Describe(reply)}\n{await plain.ScriptEvaluateAsync(FixedTime + Dump)}";
    }

    /// <summary>Without the line numbers in errors, which differ between the two scripts.</summary>
    private static string Describe(RedisResult reply) => reply.Length < 0
        ? PlaceInScript().Replace(reply.ToString(), "")
        : $"[{string.Join(' ', ((RedisResult[])reply!).Select(Describe))}]";

    private static Task<RedisResult> RunAsync(IDatabase plain, string script, Call[] calls)
    {
        var letters = string.Concat(calls.Select(static call => call.Letter));
        return plain.ScriptEvaluateAsync(
            script,
            [.. calls.SelectMany(static call => call.Keys)],
            [letters, "", "", .. calls.SelectMany(static call => call.Values), "call"]);
    }

    [GeneratedRegex(@"^.*user_script:? ?\d+")]
    private static partial Regex PlaceInScript();

    private sealed record Call(char Letter, RedisKey[] Keys, RedisValue[] Values);
}

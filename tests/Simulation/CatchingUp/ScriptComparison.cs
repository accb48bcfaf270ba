using LockActors.Redis;
using LockActors.Redis.Redlock;

namespace LockActors.Simulation.CatchingUp;

/// <summary>Runs random commands on one lock, both in the simulation's Redis and in a real one, and compares each reply
/// and the keys after it.</summary>
/// <remarks>Every TTL is a number of hours, so real time has no effect. An expiry is a step of its own.</remarks>
/// <param name="outcomes">Collects the kinds of step and their replies.</param>
internal sealed class ScriptComparison(RealScripts real, int seed, ISet<string> outcomes)
{
    private const string ForeignValue = "foreign";

    private readonly Random _random = new(seed);
    private readonly LockKeys _keys = new(new Simulator(seed), RealScripts.MaxTtl);
    private readonly List<string> _trail = [$"seed {seed}"];

    /// <summary>The lock after each step.</summary>
    private readonly List<LockReading> _readings = [LockReading.Free];

    private string Key => $"seed-{seed}";

    private string Name => real.NameOf(Key);

    public async Task StepAsync()
    {
        await (_random.Next(14) switch
        {
            0 => ExpireAsync(),
            1 => _random.Next(3) == 0 ? WriteForeignValueAsync() : RaiseCounterAsync(),
            2 or 3 or 4 => CopyAsync(),
            5 or 6 => RepairAsync(),
            _ => SendAsync(),
        });

        // The simulation keeps no journal without its lease, so that expires at once here.
        if (_readings[^1] is { Journal: not null } before && !_keys.Has(before.Value))
        {
            await real.Database.KeyDeleteAsync($"{{{Name}}}:holders:{before.Identity}");
        }

        var reading = (await real.CatchUp.ReadLocksAsync([Name]))[0];
        var notes = await real.Database.StringGetAsync([$"{{{Name}}}:young", $"{{{Name}}}:counted"]);
        _readings.Add(CopyScript.Read(_keys));
        Compare(
            Describe(_readings[^1], _keys.Marks, _keys.Counted),
            Describe(reading, $"{notes[0]}".Split(' ', StringSplitOptions.RemoveEmptyEntries), notes[1]));
    }

    private static string Describe(LockReading reading) =>
        $"'{reading.Value}' for {reading.Left.TotalHours:0} h, fence '{reading.Fence}', "
        + $"journal {reading.Journal?.Version}, marked {reading.IsMarked}, data {reading.IsData}, "
        + $"overlong {reading.IsOverlong}, kept '{reading.KeptFence}'";

    private static string Describe(LockReading reading, string[] marks, string? counted) =>
        $"{Describe(reading)}, marks [{string.Join(' ', marks)}], counted '{counted}'";

    private void Compare(string simulated, string actual)
    {
        if (simulated != actual)
        {
            Assert.Fail($"{string.Join('\n', _trail)}\nsimulated: {simulated}\nreal:      {actual}");
        }

        _trail.Add($"  {actual}");
    }

    private void CompareReplies<T>(string step, T simulated, T actual)
    {
        Compare($"{simulated}", $"{actual}");
        outcomes.Add($"{step} {actual}");
    }

    /// <summary>Draws from a few leases whose tokens rise slowly, so that commands often meet the same one.</summary>
    private Command NextCommand(CommandKind kind)
    {
        var number = 2 + (_readings.Count / 8) + _random.Next(3);
        var isShared = number % 2 == 0;
        var lease = LeaseNames.Of(number, isShared);
        var command = new Command(kind, Key, lease, Token: 2 * number, TimeSpan.FromHours(_random.Next(1, 4)))
        {
            Version = isShared ? _random.Next(1, 4) : 0,
        };
        return (_random.Next(3), kind, isShared) switch
        {
            (0, CommandKind.Place, false) => command with { Replaces = LeaseNames.Of(number - 2, isShared: false) },
            (0, not CommandKind.Place, true) => command with { Lease = LeaseNames.Renamed(lease), Replaces = lease },
            _ => command,
        };
    }

    private LockReading NextLease()
    {
        var source = new LockKeys(_keys.Simulator, _keys.MaxTtl);
        LeaseScript.Run(source, NextCommand(CommandKind.Extend));
        return CopyScript.Read(source);
    }

    /// <summary>The lock as it is now, or sometimes as it was before.</summary>
    private LockReading NextSeen() => _random.Next(4) == 0 ? _readings[_random.Next(_readings.Count)] : _readings[^1];

    private async Task SendAsync()
    {
        var command = NextCommand(_random.Next(3) == 0 ? CommandKind.Extend : (CommandKind)_random.Next(4));
        var isVoter = _random.Next(2) == 0;
        var ifMissing = isVoter && _random.Next(3) == 0 ? MissingLeasePolicy.Report : MissingLeasePolicy.Place;
        var (role, reply) = isVoter ? (null, LeaseScript.Run(_keys, command, ifMissing))
            : command.IsRemoval ? ("remove", YoungMasterScript.Remove(_keys, command))
            : command.Kind == CommandKind.Extend && _random.Next(2) == 0
                ? ("count", YoungMasterScript.Count(_keys, command))
                : ("write", YoungMasterScript.Write(_keys, command));
        _trail.Add($"{role} {command} for {command.Ttl}, journal {command.Version}, replaces {command.Replaces}");
        CompareReplies(role ?? $"{command.Kind}", reply.Answer, await real.RunAsync(command, role, ifMissing));
    }

    private async Task CopyAsync()
    {
        var lease = NextLease();
        var (step, wanted) = _random.Next(8) switch
        {
            0 or 1 => ("delete", LockReading.Free),
            2 => ("block", LockReading.Free with { Value = LockReading.Placeholder, Left = lease.Left }),
            3 => ("copy", LockReading.Free with { Value = ForeignValue, Left = lease.Left }),
            _ => ("copy", lease),
        };
        var write = new CatchUpWrite(Name, NextSeen(), wanted);
        _trail.Add($"{step} {Describe(wanted)} over {Describe(write.Seen)}");
        CompareReplies(step, CopyScript.Write(_keys, write), (await real.CatchUp.WriteLocksAsync([write]))[0]);
    }

    private async Task RepairAsync()
    {
        var (seen, wanted) = (NextSeen(), NextLease());
        if (seen.IsFree || seen.Value == wanted.Value
            || (seen.Identity == wanted.Identity && wanted.Journal is not null))
        {
            _trail.Add($"repair {Describe(wanted)} over {Describe(seen)}");
            var isDone = await real.RepairAsync(Key, seen, wanted);
            CompareReplies("repair", RepairScript.Write(_keys, seen, wanted), isDone);
        }
    }

    private Task RaiseCounterAsync()
    {
        var tokens = FenceRecord.TokensOf(NextLease().Fence);
        _trail.Add($"raise to {tokens}");
        CopyScript.RaiseCounter(_keys, tokens);
        return real.CatchUp.RaiseCountersAsync([new($"{{{Name}}}:fence", tokens, _keys.MaxTtl)]);
    }

    private async Task ExpireAsync()
    {
        _trail.Add("expire");
        await real.Database.KeyDeleteAsync(Name);
        _keys.Delete();
    }

    private async Task WriteForeignValueAsync()
    {
        await ExpireAsync();
        _trail.Add("another application writes");
        _keys.Set(_random.Next(2) == 0 ? ForeignValue : LockKeys.Data, TimeSpan.FromHours(2), version: 0);
        await (_keys.Value == ForeignValue
            ? real.Database.StringSetAsync(Name, ForeignValue)
            : real.Database.HashSetAsync(Name, "field", "value"));
        await real.Database.KeyExpireAsync(Name, _keys.Left);
    }
}

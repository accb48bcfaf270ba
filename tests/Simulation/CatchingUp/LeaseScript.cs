using LockActors.Engine;
using LockActors.Redis;
using LockActors.Redis.Redlock;

namespace LockActors.Simulation.CatchingUp;

/// <summary>A model of the Lua verbs that place, extend, remove and revoke a lease on a quorum's master.</summary>
internal static class LeaseScript
{
    /// <param name="ifMissing">What an extension does if its lease is missing.</param>
    public static MasterReply Run(
        LockKeys keys, Command command, MissingLeasePolicy ifMissing = MissingLeasePolicy.Place)
    {
        var counter = keys.Counter;
        var answer = command.Kind switch
        {
            _ when IsRefusedByJournal(keys, command) => MasterResultCode.HeldByOther,
            CommandKind.Place => Place(keys, command),
            CommandKind.Extend => Extend(keys, command, ifMissing),
            CommandKind.Remove => Remove(keys, command),
            _ => Revoke(keys, command),
        };
        return new(answer, Fence: new FencingToken(counter));
    }

    private static string RecordOf(Command command, long counter) =>
        $"{counter}|{command.Token}|{command.Lease}|{Guid.Empty:N}||";

    private static bool IsRefusedByJournal(LockKeys keys, Command command) =>
        !command.IsRemoval && keys.Has(command.Lease) && keys.Version > command.Version;

    private static MasterResultCode Place(LockKeys keys, Command command)
    {
        if (keys.Value == command.Lease ? keys.IsClaimed : !keys.IsFree && keys.Value != command.Replaces)
        {
            return MasterResultCode.HeldByOther;
        }

        if (keys.Counter >= command.Token && !(keys.Value == command.Lease && keys.Counter == command.Token))
        {
            return MasterResultCode.FenceTooLow;
        }

        keys.Set(command.Lease, command.Ttl, command.Version);
        keys.Fence = RecordOf(command, command.Token);
        return MasterResultCode.Done;
    }

    private static MasterResultCode Extend(LockKeys keys, Command command, MissingLeasePolicy ifMissing)
    {
        if (keys.Value == command.Replaces)
        {
            if (keys.Counter > command.Token)
            {
                return MasterResultCode.FenceTooLow;
            }

            keys.Fence = RecordOf(command, command.Token);
        }

        if (keys.Value == command.Lease || keys.Value == command.Replaces)
        {
            keys.Set(command.Lease, TimeMath.Later(keys.Left, command.Ttl), command.Version);
            keys.Fence = keys.Fence.Length == 0
                ? RecordOf(command, command.Token)
                : Math.Max(keys.Counter, command.Token) + keys.Fence[$"{keys.Counter}".Length..];
            return MasterResultCode.Done;
        }

        var answer = keys.Value == LockReading.Placeholder ? MasterResultCode.NoVote
            : !keys.IsFree ? MasterResultCode.HeldByOther
            : ifMissing == MissingLeasePolicy.Refuse ? MasterResultCode.Absent
            : keys.Counter > command.Token && !keys.HasFirstToken(command.Token) ? MasterResultCode.FenceTooLow
            : ifMissing == MissingLeasePolicy.Report ? MasterResultCode.Missing
            : MasterResultCode.PlacedAgain;
        if (answer == MasterResultCode.PlacedAgain)
        {
            keys.Set(command.Lease, command.Ttl, command.Version);
            keys.Fence = RecordOf(command, Math.Max(keys.Counter, command.Token));
        }

        return answer;
    }

    private static MasterResultCode Remove(LockKeys keys, Command command)
    {
        if (keys.Value != command.Lease)
        {
            return keys.IsFree ? MasterResultCode.Absent : MasterResultCode.HeldByOther;
        }

        keys.Delete();
        return MasterResultCode.Done;
    }

    private static MasterResultCode Revoke(LockKeys keys, Command command)
    {
        var isRenamed = keys.Has(command.Lease) && keys.HasFirstToken(command.Token);
        var answer = Remove(keys, isRenamed ? command with { Lease = keys.Value } : command);
        if (answer == MasterResultCode.Done || keys.HasFirstToken(command.Token)
            || (keys.IsFree && keys.Counter <= command.Token))
        {
            keys.Fence = $"{Math.Max(keys.Counter, command.Token) + 1}";
        }
        else if (keys.Counter <= command.Token)
        {
            keys.Fence = $"{command.Token + 1}{string.Concat(keys.Fence.SkipWhile(char.IsAsciiDigit))}";
        }

        return answer;
    }
}

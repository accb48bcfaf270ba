using LockActors.Redis;

namespace LockActors.Simulation.CatchingUp;

/// <summary>A model of <c>young-masters.lua</c>, with one method for each of its roles.</summary>
internal static class YoungMasterScript
{
    public static MasterReply Count(LockKeys keys, Command extension)
    {
        var reply = LeaseScript.Run(keys, extension, MissingLeasePolicy.Refuse);
        if (reply.Answer != MasterResultCode.Done)
        {
            return reply;
        }

        if (keys.IsMarked(extension.Lease))
        {
            return new(MasterResultCode.Uncounted);
        }

        keys.Counted = LeaseNames.IdentityOf(extension.Lease);
        return reply;
    }

    public static MasterReply Write(LockKeys keys, Command command)
    {
        var (hadIt, marks) = (keys.Has(command.Lease), keys.MarksWith(command.Lease));
        if (!hadIt && keys.IsMarked(command.Lease))
        {
            return new(MasterResultCode.NoVote);
        }

        var isOurs = !keys.IsFree
            && (keys.Fence.Contains(keys.Value, StringComparison.Ordinal) || keys.IsMarked(keys.Value));
        if (isOurs && !hadIt && keys.Counter < command.Token)
        {
            keys.Delete();
        }

        var reply = LeaseScript.Run(keys, command);
        if (keys.Has(command.Lease))
        {
            keys.Marks = marks;
            keys.IsFromCatchUp |= !hadIt;
        }

        return reply;
    }

    public static MasterReply Remove(LockKeys keys, Command removal)
    {
        var marks = keys.MarksWith(removal.Lease);
        var reply = LeaseScript.Run(keys, removal);
        if (!keys.Has(removal.Lease))
        {
            keys.Marks = marks;
        }

        return reply;
    }
}

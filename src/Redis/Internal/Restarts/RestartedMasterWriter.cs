namespace LockActors.Redis;

/// <summary>Sends calls to a recently restarted master of a quorum. Its vote counts only for the leases that it has
/// kept. It still gets every grant and renewal, so that it has all leases when it may vote again.</summary>
/// <remarks>A lease is written only after the other masters have accepted it. A failed round thus leaves nothing that
/// one of the <see cref="OutdatedClients"/> could count as kept, and a new quorum shows no use until it is initialized.
/// </remarks>
/// <param name="marksTtl">The longest time for which the master has no vote.</param>
/// <param name="whyNoVote">Explains the missing vote.</param>
internal sealed class RestartedMasterWriter(RedisMaster master, TimeSpan marksTtl, Func<string?> whyNoVote)
{
    /// <summary>Handles a call that grants, extends or checks a lease.</summary>
    public void Vote(LeaseCall call)
    {
        var command = call.Command;
        if (command.Extends)
        {
            call.Command = command.OnYoungMaster(command.With(MissingLeasePolicy.Refuse), "count", marksTtl);
            master.Send(call);
        }
        else
        {
            master.Follow(call, WriteIfWonAsync(call, command, fence: default));
        }
    }

    /// <summary>Makes a removal leave a mark, so that a copy in progress does not bring its lease back.</summary>
    public LeaseCommand WithMark(LeaseCommand removal) => removal.OnYoungMaster(removal, "remove", marksTtl);

    /// <summary>Repeats a removal that has not found its lease, because a repair may be about to write it.</summary>
    /// <returns>False if the call is no such removal, or has left its mark.</returns>
    public bool TryRepeatWithMark(LeaseCall refused)
    {
        if (refused.Command is not { Original: null, Verb.IsVote: false, Superseded.IsNone: false })
        {
            return false;
        }

        refused.Command = WithMark(refused.Command);
        master.Send(refused);
        return true;
    }

    /// <summary>Takes over an extension that has not found its lease on the master.</summary>
    /// <returns>False if the call ends with this reply.</returns>
    public bool TryWriteLater(LeaseCall call, in MasterReply reply)
    {
        if (call is not { HasAbstained: false, Command.Original: { Extends: true, Lease.IsNone: false } extension }
            || reply.Answer is not (MasterResultCode.Absent or MasterResultCode.HeldByOther))
        {
            return false;
        }

        master.Follow(call, WriteIfWonAsync(call, extension, reply.Fence));
        return true;
    }

    /// <summary>The call stays in flight meanwhile, so that a removal of the lease cannot overtake it.</summary>
    private async Task WriteIfWonAsync(LeaseCall call, LeaseCommand command, FencingToken fence)
    {
        master.ClearTimeout(call);
        var noVote = new MasterReply(MasterResultCode.NoVote, Fence: fence, Cause: whyNoVote());
        if (await call.AbstainAsync(noVote).ConfigureAwait(false) && !call.IsOver)
        {
            var write = command.Extends ? command.With(MissingLeasePolicy.Place) : command;
            call.Command = command.OnYoungMaster(write, "write", marksTtl);
            master.Send(call);
        }
        else
        {
            master.End(call, noVote);
        }
    }
}

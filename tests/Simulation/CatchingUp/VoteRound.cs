using LockActors.Redis;
using LockActors.Redis.Redlock;

namespace LockActors.Simulation.CatchingUp;

/// <summary>One command to all masters. It stands for <c>RedlockRound</c> and <c>RestartedMasterWriter</c>, and
/// the product's <see cref="RedlockQuorum"/> counts its votes.</summary>
internal sealed class VoteRound
{
    private readonly CatchUpSimulation _run;
    private readonly MasterLink[] _links;
    private readonly Command _command;
    private readonly int[] _runIds;
    private readonly TimeSpan _started;
    private readonly TaskCompletionSource<bool> _decided = new();
    private readonly Task[] _calls;

    /// <param name="previous">The client's last round for this lease, whose write-behind a removal must not
    /// overtake.</param>
    public VoteRound(CatchUpSimulation run, MasterLink[] links, Command command, VoteRound? previous = null)
    {
        (_run, _links, _command) = (run, links, command);
        Quorum = new(links.Length);
        _runIds = new int[links.Length];
        _started = links[0].Process.Monotonic();
        run.Network.OnRound(links);
        _calls = [.. links.Select((_, at) => command.IsRemoval ? RemoveAsync(at, previous) : VoteAsync(at))];
        run.Tasks.AddRange([.. _calls, RepairAsync()]);
    }

    public RedlockQuorum Quorum { get; }

    public Task<bool> IsWonAsync() => _decided.Task;

    public Task AllRepliesAsync() => Task.WhenAll(_calls);

    /// <summary>Writes the lease of an extension that has neither won nor been refused.</summary>
    public async Task PlaceWhereMissingAsync()
    {
        if (!await IsWonAsync() && !Quorum.HasNoTraceOfLease)
        {
            var lacking = Enumerable.Range(0, _links.Length)
                .Where(at => Quorum.LacksLease(at) && _links[at].Status == VoterStatus.Voter);
            await Task.WhenAll(lacking.Select(at => SendAsync(at, OnVoter)));
        }
    }

    private async Task RemoveAsync(int at, VoteRound? previous)
    {
        await (previous?._calls[at] ?? Task.CompletedTask);
        var leavesMark = _links[at].Status != VoterStatus.Voter || _command.Kind == CommandKind.Revoke;
        var reply = await SendAsync(at, leavesMark ? YoungMasterScript.Remove : OnVoter);
        if (reply.IsRefusal && !leavesMark)
        {
            reply = await SendAsync(at, YoungMasterScript.Remove);
        }

        Add(at, reply.IsRefusal ? new(MasterResultCode.Done) : reply);
    }

    private async Task RepairAsync()
    {
        await AllRepliesAsync();
        var missed = _links.Where((_, at) => Quorum.IsWon && !_command.IsRemoval && Quorum.HasMissed(at));
        await Task.WhenAll(missed.Select(link => new LeaseRepair(_run, _links, link, _command).RunAsync()));
    }

    private async Task VoteAsync(int at)
    {
        var status = _links[at].Status;
        var reply = status == VoterStatus.Voter ? await SendAsync(at, VoteOnVoter)
            : status != VoterStatus.Young ? MasterReply.Unknown
            : _command.Kind == CommandKind.Extend ? await SendAsync(at, YoungMasterScript.Count)
            : new(MasterResultCode.Absent);
        var abstains = status == VoterStatus.Young
            && reply.Answer is MasterResultCode.Absent or MasterResultCode.HeldByOther;
        Add(at, abstains ? new(MasterResultCode.NoVote) : reply);
        if (abstains && await IsWonAsync())
        {
            _ = SendAsync(at, YoungMasterScript.Write);
        }
        else if (reply.Answer == MasterResultCode.Missing && await IsWonAsync() && _links[at].RunId == _runIds[at])
        {
            _ = SendAsync(at, OnVoter);
        }
    }

    private static MasterReply OnVoter(LockKeys keys, Command command) => LeaseScript.Run(keys, command);

    private static MasterReply VoteOnVoter(LockKeys keys, Command command) =>
        LeaseScript.Run(keys, command, MissingLeasePolicy.Report);

    private Task<MasterReply> SendAsync(int at, Func<LockKeys, Command, MasterReply> script)
    {
        var link = _links[at];
        _runIds[at] = link.RunId;
        return link.CallAsync(link.RunId, _run.VoteTimeout, Run, MasterReply.Unknown);

        MasterReply Run()
        {
            var keys = link.Master[_command.Key];
            var reply = script(keys, _command);
            _run.TrailOf(_command.Key)?.Add($"{link.Master} {script.Method.Name} {_command}: {reply.Answer}; {keys}");
            return reply;
        }
    }

    private void Add(int at, MasterReply reply)
    {
        var wasDecided = Quorum.IsDecided;
        Quorum.Add(at, reply);
        if (!wasDecided && Quorum.IsDecided)
        {
            _run.Tasks.Add(DecideAsync());
        }
    }

    private async Task DecideAsync()
    {
        var isSlow = _links[0].Process.Monotonic() - _started > RedlockQuorum.LongestUncheckedRound;
        var counted = Enumerable.Range(0, _links.Length).Where(Quorum.HasAccepted);
        var confirmations = Quorum.IsWon && isSlow ? await Task.WhenAll(counted.Select(ConfirmAsync)) : [];
        _decided.SetResult(Quorum.IsWon && !confirmations.Contains(false));
    }

    private Task<bool> ConfirmAsync(int at) =>
        _links[at].CallAsync(_runIds[at], _run.VoteTimeout, static () => true, failure: false);
}

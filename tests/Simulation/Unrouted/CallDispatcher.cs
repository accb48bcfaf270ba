using LockActors.Contracts;
using LockActors.Simulation.Standby;

namespace LockActors.Simulation.Unrouted;

/// <summary>Decides at random which activation gets a call, and which further copies are sent.</summary>
internal sealed class CallDispatcher(UnroutedSimulation run)
{
    /// <summary>The probability that a call goes to the standby while the grain's silo is paused.</summary>
    private const double StandbyShareInPause = 0.5;

    private readonly Dictionary<Node, TimeSpan> _releaseRepeatedAt = [];
    private readonly HashSet<Guid> _upgradeableRequests = [];
    private int _lastNumber;

    private Simulator Simulator => run.Simulator;

    /// <param name="only">The silo that gets every call, once and without delay. Default: any silo.</param>
    public ILockGrain ReferenceFor(Node from, UnroutedSilo? only = null) => Reference.To<ILockGrain>(call =>
    {
        if (call.Arguments is [AcquireCall { Mode: LockMode.Upgradeable } acquire])
        {
            _upgradeableRequests.Add(acquire.RequestId);
        }

        var sent = new SentCall(++_lastNumber, from, call, Simulator.Now);
        var answer = only is null ? DispatchAsync(sent) : run.Network.SendAsync(sent, only, mayBeLate: false);
        return call.IsOneWay ? Task.FromResult<object?>(null) : answer;
    });

    public bool IsUpgradeable(RequestId request) => _upgradeableRequests.Contains(request.Value);

    /// <summary>Whether a process has taken the answer to the second copy of a release since a moment.</summary>
    public bool HasRepeatedRelease(Node process, TimeSpan since) =>
        _releaseRepeatedAt.GetValueOrDefault(process) >= since;

    private async Task<object?> DispatchAsync(SentCall call)
    {
        var share = run.Grain.Node.IsFrozen ? StandbyShareInPause : run.Settings.StandbyShare;
        var silo = Choose(standby: Simulator.Chance(share));
        var first = run.Network.SendAsync(call, silo, mayBeLate: true);
        if (!Silence.MayRunTwice(call.Call))
        {
            return await first;
        }

        var answers = new List<Task<object?>> { first };
        while (Simulator.Chance(run.Settings.Duplication))
        {
            answers.Add(DuplicateAsync(call).Observed());
        }

        var answered = Task.WhenAny(answers);
        await Task.WhenAny(answered, run.DelayAsync(Simulator.Between(0.4, Simulator.Chance(0.5) ? 0.5 : 1.5)));
        if (answered.IsCompleted || call.Call.IsOneWay || call.From.IsGone)
        {
            return await await answered;
        }

        if (call.Call.Method.Name == nameof(ILockGrain.ReleaseAsync))
        {
            _releaseRepeatedAt[call.From] = Simulator.Now;
        }

        return await run.Network.SendAsync(call, Choose(standby: silo == run.Grain), mayBeLate: false);
    }

    private async Task<object?> DuplicateAsync(SentCall call)
    {
        await run.DelayUpToAsync(Simulator.Chance(0.5) ? 0.01 : 10);
        return await run.Network.SendAsync(call, Choose(standby: Simulator.Chance(0.5)), mayBeLate: true);
    }

    private UnroutedSilo Choose(bool standby) => standby && run.Settings.HasStandby ? run.Standby : run.Grain;
}

using LockActors.Engine;
using LockActors.Redis;
using LockActors.Redis.Redlock;

namespace LockActors.Simulation.CatchingUp;

/// <summary>The connection of one process to one master, and what the process knows of that master's run. Calls keep
/// their order, and a restart drops the calls that have not arrived.</summary>
internal sealed class MasterLink
{
    private readonly CatchUpSimulation _run;
    private TimeSpan _lastArrival;
    private TimeSpan _cutOffUntil;
    private bool _isWatching;

    public MasterLink(CatchUpSimulation run, Node process, Master master)
    {
        (_run, Process, Master) = (run, process, master);
        master.Stopped += () => process.After(run.Network.Latency(), Reconnect);
        Reconnect();
    }

    /// <summary>Raised by each probe that finds the master young.</summary>
    public event Action? FoundYoung;

    public Node Process { get; }

    public Master Master { get; }

    public VoterStatus Status { get; private set; }

    /// <summary>The run that was probed last.</summary>
    public int RunId { get; private set; }

    /// <summary>When the process first saw that run, on its monotonic clock.</summary>
    public TimeSpan FirstSeen { get; private set; }

    /// <summary>Runs a script on one run of the master. A call that times out may still arrive.</summary>
    /// <param name="failure">The result if no reply comes in time.</param>
    public Task<T> CallAsync<T>(int runId, TimeSpan timeout, Func<T> script, T failure)
    {
        var simulator = _run.Simulator;
        var reply = new TaskCompletionSource<T>();
        Process.After(timeout, () => reply.TrySetResult(failure));
        if (simulator.Now >= _cutOffUntil)
        {
            _lastArrival = TimeMath.Later(_lastArrival, simulator.Now + _run.Network.Latency());
            simulator.After(_lastArrival - simulator.Now, () =>
            {
                if (Master.IsUp && Master.RunId == runId)
                {
                    var result = script();
                    Process.After(_run.Network.Latency(), () => reply.TrySetResult(result));
                }
            });
        }

        return reply.Task;
    }

    /// <summary>Loses the calls that are sent for a time.</summary>
    public void CutOff(TimeSpan span) => _cutOffUntil = _run.Simulator.Now + span;

    /// <summary>Holds back the calls that are sent for a time.</summary>
    public void Stall(TimeSpan span) => _lastArrival = TimeMath.Later(_lastArrival, _run.Simulator.Now + span);

    private void Reconnect()
    {
        Status = VoterStatus.Unknown;
        if (!_isWatching)
        {
            _run.Tasks.Add(WatchAsync());
        }
    }

    private async Task WatchAsync()
    {
        _isWatching = true;
        while (true)
        {
            var runId = Master.RunId;
            var status = await CallAsync(
                runId,
                YoungMasterWatcher.Interval,
                () => Master.Votes ? VoterStatus.Voter : VoterStatus.Young,
                VoterStatus.Unknown);

            // A restart breaks the connection, and the process then discards the probe.
            if (status != VoterStatus.Unknown && runId == Master.RunId)
            {
                (FirstSeen, RunId, Status) = (runId == RunId ? FirstSeen : Process.Monotonic(), runId, status);
            }

            if (Status == VoterStatus.Voter)
            {
                _isWatching = false;
                return;
            }

            if (Status == VoterStatus.Young)
            {
                FoundYoung?.Invoke();
            }

            await Task.Delay(YoungMasterWatcher.Interval, Process);
        }
    }
}

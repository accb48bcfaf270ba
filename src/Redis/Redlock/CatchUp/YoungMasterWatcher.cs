using System.Threading.Channels;
using Microsoft.Extensions.Logging;

namespace LockActors.Redis.Redlock;

/// <summary>Watches a master of a quorum while it has no vote after a restart, and notices when it is admitted. It
/// does nothing while the master votes.</summary>
internal sealed class YoungMasterWatcher : IDisposable
{
    /// <summary>How often the master is asked whether another process has admitted it.</summary>
    public static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(250);

    private static readonly TimeSpan CallTimeout = TimeSpan.FromSeconds(2);

    private readonly Channel<bool> _wakeUps = Channel.CreateBounded<bool>(1);
    private readonly CancellationTokenSource _stop = new();
    private readonly QuorumGuard _guard;
    private readonly CatchUpAttempt? _catchUp;
    private readonly TimeProvider _time;
    private readonly ILogger _log;

    /// <param name="catchUp">Null if this process does not copy leases.</param>
    public YoungMasterWatcher(QuorumGuard guard, CatchUpAttempt? catchUp, TimeProvider time, ILogger log)
    {
        _guard = guard;
        _catchUp = catchUp;
        _time = time;
        _log = log;
        guard.FoundYoung += Wake;
        if (catchUp is not null)
        {
            // An idle process must notice a restart too, because no call may come before the next one.
            guard.Master.Link.Reached += (_, _) => Wake();
        }

        BackgroundWork.Watch(BackgroundWork.Detach(() => RunAsync(_stop.Token)), static _ => { });
    }

    public void Dispose() => _stop.Cancel();

    private void Wake() => _wakeUps.Writer.TryWrite(true);

    private async Task RunAsync(CancellationToken cancellationToken)
    {
        while (await _wakeUps.Reader.ReadAsync(cancellationToken).ConfigureAwait(false))
        {
            while (await StepAsync(cancellationToken).ConfigureAwait(false))
            {
                await Task.Delay(Interval, _time, cancellationToken).ConfigureAwait(false);
            }
        }
    }

    /// <returns>Whether the master must be watched further.</returns>
    private async Task<bool> StepAsync(CancellationToken cancellationToken)
    {
        if (_catchUp is not null && _guard.Master.Link.IsConnected
            && await _guard.GetStatusAsync(CallTimeout).ConfigureAwait(false) == VoterStatus.Unknown)
        {
            // It may be loading its data.
            return true;
        }

        if (_guard.RunIf(VoterStatus.Young) is not { } run)
        {
            return false;
        }

        if (await IsAdmittedAsync(run).ConfigureAwait(false))
        {
            _guard.LetVote(run);
            _log.MasterAdmitted(_guard.Master.Name);
        }
        else if (_catchUp is not null && await _catchUp.TryAsync(run, cancellationToken).ConfigureAwait(false))
        {
            _guard.LetVote(run);
        }

        return _guard.Status != VoterStatus.Voter;
    }

    private async Task<bool> IsAdmittedAsync(MasterRun run)
    {
        try
        {
            return _guard.Master.Link.Connection is { } connection
                && await _guard.Record.IsAdmittedAsync(connection, run.Id).Observed().WaitAsync(CallTimeout, _time)
                    .ConfigureAwait(false);
        }
        catch (Exception error) when (RedisMaster.IsFailure(error))
        {
            // The calls of locks report a master that does not answer.
            return false;
        }
    }
}

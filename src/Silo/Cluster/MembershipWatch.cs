namespace LockActors.Silo.Cluster;

/// <summary>Terminates this silo if the membership table no longer lists it, because the table was emptied.</summary>
/// <remarks>Orleans would keep running: each silo still considers itself a member, but clients find no gateway until
/// all silos are restarted. So each silo exits as if it had been declared dead, and rejoins when its orchestrator
/// restarts it.</remarks>
/// <param name="isActive">Whether this silo counts itself as an active member.</param>
/// <param name="isListed">Reads whether the table lists this silo.</param>
/// <param name="end">Terminates the process with a message.</param>
internal sealed partial class MembershipWatch(
    Func<bool> isActive,
    Func<Task<bool>> isListed,
    Action<string> end,
    TimeProvider time,
    ILogger<MembershipWatch> log) : BackgroundService
{
    /// <summary>How many consecutive checks must fail to find this silo.</summary>
    private const int MissesNeeded = 2;

    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(2.5);

    private int _missed;

    /// <summary>Whether this silo was missing from the table at the last check.</summary>
    public bool IsForgotten => Volatile.Read(ref _missed) > 0;

    /// <summary>Checks the table once. Returns true if it terminated the silo.</summary>
    public async Task<bool> CheckAsync()
    {
        if (!isActive())
        {
            return false;
        }

        try
        {
            if (await isListed().ConfigureAwait(false))
            {
                Volatile.Write(ref _missed, 0);
                return false;
            }
        }
        catch (Exception error)
        {
            // An unreadable table is no evidence that the silo was removed.
            LogUnread(error.Message);
            return false;
        }

        if (_missed == 0)
        {
            LogForgotten();
        }

        Volatile.Write(ref _missed, _missed + 1);
        if (_missed < MissesNeeded)
        {
            return false;
        }

        end("The membership table does not list this silo.");
        return true;
    }

    /// <inheritdoc/>
    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        using var timer = new PeriodicTimer(Interval, time);
        while (await timer.WaitForNextTickAsync(stoppingToken).ConfigureAwait(false)
            && !await CheckAsync().ConfigureAwait(false))
        {
            // The loop condition does the work.
        }
    }

    [LoggerMessage(4001, LogLevel.Critical,
        "The membership table does not list this silo: the table was emptied, and clients cannot find the cluster. "
        + "The silo stops if the next check finds the same, and joins again when it is restarted.")]
    private partial void LogForgotten();

    [LoggerMessage(4002, LogLevel.Debug, "The membership table could not be read: {Cause}.")]
    private partial void LogUnread(string cause);
}

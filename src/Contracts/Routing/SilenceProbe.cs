namespace LockActors.Contracts;

/// <summary>Decides whether a silo or a gateway is silent, and not merely slow. One check runs at a time.</summary>
/// <remarks>A ping waits for no store. It is overdue only after several pings of another target have been answered, so
/// a pause or an overload of this process makes no target silent.</remarks>
/// <param name="ping">Gets whether the target counts as silent.</param>
/// <param name="slowAnswers">Shared by short-lived probes. Default: the probe's own.</param>
internal sealed class SilenceProbe(Func<bool, Task> ping, TimeProvider time, SlowAnswers? slowAnswers = null)
{
    public const int Steps = 6;

    public static readonly TimeSpan Step = TimeSpan.FromMilliseconds(100);

    private readonly SlowAnswers _slowAnswers = slowAnswers ?? new(time);
    private Task<bool>? _ping;

    /// <summary>Whether the last ping tells the target of its silence. It must know of that before callers return.
    /// </summary>
    private bool _reportsSilence;

    public bool IsSilent { get; private set; }

    /// <summary>Whether the last ping has been answered, also if that was too late.</summary>
    public bool HasAnswered => _ping is { IsCompletedSuccessfully: true, Result: true };

    /// <summary>Updates <see cref="IsSilent"/>. It does not wait for a target that is silent already.</summary>
    /// <param name="pingOther">Pings a target that is known to answer.</param>
    public async Task CheckAsync(Func<Task> pingOther)
    {
        if (IsSilent)
        {
            if (HasAnswered && !_reportsSilence)
            {
                PingUnlessPending();
                await Task.WhenAny(_ping!, Task.Delay(Step, time)).ConfigureAwait(false);
            }

            var hasReturned = HasAnswered && _reportsSilence;
            PingUnlessPending();
            IsSilent = !hasReturned;
            return;
        }

        var steps = Steps + (int)(_slowAnswers.Allowance / Step);
        do
        {
            PingUnlessPending();
            var pause = Task.Delay(Step, time);
            await Task.WhenAny(_ping!, pause).ConfigureAwait(false);
            if (!HasAnswered)
            {
                await pause.ConfigureAwait(false);
                await pingOther().ConfigureAwait(false);
            }
        }
        while (!HasAnswered && --steps > 0);

        IsSilent = !HasAnswered;
    }

    private void PingUnlessPending() => _ping = _ping is { IsCompleted: false } ? _ping : PingAsync();

    private async Task<bool> PingAsync()
    {
        var sent = time.Monotonic();
        _reportsSilence = IsSilent;
        try
        {
            await ping(IsSilent).ConfigureAwait(false);
        }
        catch (Exception error)
        {
            return !GrainCallErrors.IsSilence(error);
        }

        _slowAnswers.Add(sent);
        return true;
    }
}

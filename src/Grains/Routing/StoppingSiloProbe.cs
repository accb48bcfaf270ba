using LockActors.Contracts;

namespace LockActors.Grains;

/// <summary>Decides whether a silo has hung or crashed during its shutdown. It is more patient than a
/// <see cref="SilenceProbe"/>, because such a silo is busy with its migrations, and it never makes a survey wait.
/// </summary>
internal sealed class StoppingSiloProbe(Func<Task> ping, TimeProvider time)
{
    /// <summary>A pause of this process passes the time, but makes no checks.</summary>
    public const int LeastChecks = 4;

    public static readonly TimeSpan Patience = TimeSpan.FromSeconds(2);

    private Task? _ping;
    private TimeSpan _unansweredSince;
    private int _checks;

    /// <summary>Sends a ping unless one is pending.</summary>
    /// <returns>Whether the silo is silent.</returns>
    public bool Check()
    {
        if (_ping is not { IsCompleted: false })
        {
            if (_ping?.Exception?.InnerException is not { } error || !GrainCallErrors.IsSilence(error))
            {
                (_unansweredSince, _checks) = (time.Monotonic(), 0);
            }

            _ping = ping().Observed();
        }

        return ++_checks >= LeastChecks && time.Monotonic() >= _unansweredSince + Patience;
    }
}

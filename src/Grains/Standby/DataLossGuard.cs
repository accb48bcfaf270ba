using LockActors.Actors;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;

namespace LockActors.Grains;

/// <summary>Keeps this silo from being a standby after the store may have lost data, until every other silo has had the
/// chance to restore its leases. A silent silo may have the only record of a held lock.</summary>
internal sealed class DataLossGuard(IServiceProvider services)
    : ILifecycleParticipant<ISiloLifecycle>, IDataLossListener, IDisposable
{
    /// <summary>The time that a silo gets to restore its leases. One that answers before and after it has run for a
    /// default grace period.</summary>
    private static readonly TimeSpan RestoreTime = TimeSpan.FromSeconds(3);

    private readonly CancellationTokenSource _stopping = new();
    private LockGrainOptions? _options;
    private int _losses;
    private int _settledLosses;

    /// <summary>The system clock, also where a test controls the clock of its leases.</summary>
    public TimeProvider Time { get; init; } = SystemClock.Of(services);

    public bool MayLackLeases => Volatile.Read(ref _settledLosses) != Volatile.Read(ref _losses);

    /// <summary>Always false, because a standby checks <see cref="MayLackLeases"/> again after each write, which
    /// detects any earlier loss.</summary>
    public bool HasDataToRestore => false;

    public void Participate(ISiloLifecycle lifecycle) =>
        lifecycle.Subscribe(nameof(DataLossGuard), ServiceLifecycleStage.ApplicationServices, StartAsync);

    public void Dispose()
    {
        _options?.Store.MayHaveForgotten -= OnDataLoss;
        _stopping.Cancel();
    }

    private Task StartAsync(CancellationToken cancellationToken)
    {
        if (StandbyOptions.AreEnabled(services))
        {
            _options = services.GetRequiredService<IOptions<LockGrainOptions>>().Value;
            _options.Store.MayHaveForgotten += OnDataLoss;
        }

        return Task.CompletedTask;
    }

    private void OnDataLoss()
    {
        var loss = Interlocked.Increment(ref _losses);
        _ = BackgroundWork.Detach(() => Task.Run(() => AwaitRestoresAsync(loss))).Observed();
    }

    private async Task AwaitRestoresAsync(int loss)
    {
        // No lost lease outlasts MaxTtl.
        var until = Drift.GrantorDeadline(Time.Monotonic(), _options!.Limits.MaxTtl);
        for (var haveAnswered = false; Time.Monotonic() < until && loss == Volatile.Read(ref _losses);)
        {
            var answerNow = await CanAllSilosRestoreAsync().ConfigureAwait(false);
            if (haveAnswered && answerNow)
            {
                break;
            }

            haveAnswered = answerNow;
            await Task.Delay(RestoreTime, Time, _stopping.Token).ConfigureAwait(false);
        }

        if (loss == Volatile.Read(ref _losses))
        {
            Volatile.Write(ref _settledLosses, loss);
        }
    }

    private async Task<bool> CanAllSilosRestoreAsync()
    {
        var peers = services.GetRequiredService<PeerSilos>();
        if (peers.WithoutStandbys is not null || peers.Stopping.Any())
        {
            return false;
        }

        var answers = Task.WhenAll(peers.Active.Select(peers.CanRestoreAsync));
        await ((Task)answers).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return answers.IsCompletedSuccessfully && !(await answers.ConfigureAwait(false)).Contains(false);
    }
}

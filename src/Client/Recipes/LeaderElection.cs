using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace LockActors.Client;

/// <summary>This process's participation in a leader election. The process is the leader while it holds the
/// lock.</summary>
/// <remarks>Disposing resigns: it cancels the leader's work, waits for it, calls the lost callback and releases the
/// lock. The work itself may dispose the election; in that case it is not awaited.</remarks>
public sealed class LeaderElection : IAsyncDisposable
{
    /// <summary>The election whose callback is running.</summary>
    private static readonly AsyncLocal<LeaderElection?> Inside = new();

    private readonly ILockClient _client;
    private readonly Func<ILockHandle, CancellationToken, Task> _gained;
    private readonly Func<Task>? _lost;
    private readonly ElectionOptions _options;
    private readonly AcquireOptions _acquire;
    private readonly TimeProvider _time;
    private readonly ILogger _log;
    private readonly CancellationTokenSource _resign;
    private readonly bool _canBeCancelled;

    /// <summary>The grain activation with which the election ends, if any.</summary>
    private readonly GrainLockOwner? _activation;
    private readonly CallerScheduler _caller;

    private volatile ILockHandle? _term;
    private Task _running = Task.CompletedTask;
    private int _disposed;

    internal LeaderElection(
        ILockClient client,
        LockKey key,
        Func<ILockHandle, CancellationToken, Task> gained,
        Func<Task>? lost,
        ElectionOptions options,
        CancellationToken cancellationToken)
    {
        _client = client;
        Key = key;
        _gained = gained;
        _lost = lost;
        _options = options;
        _time = client.Find<LockClient>()?.Time ?? TimeProvider.System;
        _log = client.Find<LockClient>()?.Log ?? NullLogger.Instance;
        _caller = new CallerScheduler(_log);

        // A leader must always be notified of a loss, or it would run forever. An attempt without its own wait uses the
        // client's.
        var acquire = options.Acquire.Over(LockSetExtensions.DefaultsOf(client)).ForCallerOf(client);
        _acquire = acquire with { LossPolicy = LossPolicy.Cancel, Wait = acquire.Wait };
        if (acquire is { Activation: { } activation, OutlivesActivation: false })
        {
            // The election resigns, and releases its lock itself once the leader's work has ended.
            _activation = activation;
            _acquire = _acquire with { OutlivesActivation = true };
        }

        _canBeCancelled = cancellationToken.CanBeCanceled;
        _resign = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, _activation?.Ended ?? default);
    }

    /// <summary>The lock that the leader holds.</summary>
    public LockKey Key { get; }

    /// <summary>Whether this process is currently the leader, by its own clock.</summary>
    public bool IsLeader => _term is { IsHeld: true };

    /// <summary>The fencing token of the current leadership term; null if this process is not the leader.</summary>
    public FencingToken? Term => _term is { IsHeld: true } term ? term.Token : null;

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        if (Interlocked.Exchange(ref _disposed, 1) == 0)
        {
            try
            {
                await _resign.CancelAsync().ConfigureAwait(false);
            }
            catch (AggregateException error)
            {
                // Thrown by a cancellation callback that the leader's work registered.
                await ReportAsync(error).ConfigureAwait(false);
            }
        }

        if (Inside.Value != this)
        {
            await _running.ConfigureAwait(false);
            _resign.Dispose();
        }
    }

    internal async ValueTask StartAsync()
    {
        try
        {
            var first = await TryAsync(_acquire with { Wait = TimeSpan.Zero }, mayThrow: true).ConfigureAwait(false);
            _term = first.Handle;

            // Only the caller may resign, because work outside the callback may rely on IsLeader.
            var registration = _canBeCancelled && _activation is null
                ? RunningWork.Register(_client, stop: null, _resign.Token)
                : null;
            _running = Task.Run(() => CampaignAsync(first, registration));
        }
        catch
        {
            // Unlink from the caller's token, which may live as long as the application.
            _resign.Dispose();
            throw;
        }
    }

    private async Task CampaignAsync(AcquireAttempt attempt, IDisposable? registration)
    {
        using var running = registration;
        try
        {
            while (true)
            {
                var failed = attempt.Failed;
                if (attempt.Handle is { } handle)
                {
                    failed = !await LeadAsync(handle).ConfigureAwait(false);
                }

                _resign.Token.ThrowIfCancellationRequested();
                if (failed || (attempt.Handle is null && _acquire.Wait == TimeSpan.Zero))
                {
                    await Task.Delay(_options.RetryPause, _time, _resign.Token).ConfigureAwait(false);
                }

                attempt = await TryAsync(_acquire, mayThrow: false).ConfigureAwait(false);
            }
        }
        catch (Exception error) when (_resign.IsCancellationRequested || error is ObjectDisposedException)
        {
            if (error is not OperationCanceledException)
            {
                await ReportAsync(error).ConfigureAwait(false);
            }
        }
    }

    /// <summary>Runs one leadership term. Returns false if the leader's work failed.</summary>
    private async Task<bool> LeadAsync(ILockHandle handle)
    {
        _term = handle;
        Inside.Value = this;
        AmbientLocks.Note(handle);
        var worked = false;
        await using (handle.ConfigureAwait(false))
        {
            using var over = CancellationTokenSource.CreateLinkedTokenSource(handle.LostToken, _resign.Token);
            try
            {
                await _caller.RunAsync(() => _gained(handle, over.Token)).ConfigureAwait(false);
                await Task.Delay(Timeout.InfiniteTimeSpan, _time, over.Token).ConfigureAwait(false);
            }
            catch (OperationCanceledException) when (over.IsCancellationRequested)
            {
                worked = true;
            }
            catch (Exception error)
            {
                await ReportAsync(error).ConfigureAwait(false);
            }

            if (_activation is { Ended.IsCancellationRequested: true } && _disposed == 0 && handle.IsHeld)
            {
                _client.Find<LockClient>()?.ActivationEnds.OnReleased(Key, _activation);
            }

            await NotifyLostAsync().ConfigureAwait(false);
            _term = null;
        }

        return worked;
    }

    private async Task NotifyLostAsync()
    {
        try
        {
            await (_lost is null ? Task.CompletedTask : _caller.RunAsync(_lost)).ConfigureAwait(false);
        }
        catch (Exception error)
        {
            await ReportAsync(error).ConfigureAwait(false);
        }
    }

    private async Task<AcquireAttempt> TryAsync(AcquireOptions acquire, bool mayThrow)
    {
        try
        {
            return new(await _client.TryAcquireAsync(Key, acquire, _resign.Token).ConfigureAwait(false), false);
        }
        catch (Exception error) when (!_resign.IsCancellationRequested
            && error is not ObjectDisposedException
            && !(mayThrow && error is LockRejectedException))
        {
            await ReportAsync(error).ConfigureAwait(false);
            return new(null, true);
        }
    }

    /// <summary>Calls the application's error callback. If that throws too, the election continues.</summary>
    private Task ReportAsync(Exception error) => _options.OnError is not { } listener
        ? Task.CompletedTask
        : _caller.RunAsync(() =>
        {
            BackgroundWork.Guard(() => listener(error), thrown => _log.ElectionListenerThrew(thrown, Key));
            return Task.CompletedTask;
        });

    private readonly record struct AcquireAttempt(ILockHandle? Handle, bool Failed);
}

using System.Runtime.CompilerServices;
using LockActors.Contracts;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Orleans.Configuration;

namespace LockActors.Client.Orleans;

/// <summary>Chooses the way of each call of one Orleans client or silo: to its grain, or through a
/// <see cref="StandbyView"/> while a silo or a gateway is silent.</summary>
/// <remarks>An overdue call starts a survey, and is repeated only if that finds something silent. A slow store
/// therefore gets no call twice, and a healthy cluster no further message.</remarks>
internal sealed class LockRouter
{
    /// <summary>An older call is not repeated, because its caller has retried or given up.</summary>
    private static readonly TimeSpan RepeatWithin = TimeSpan.FromSeconds(4);

    private static readonly ConditionalWeakTable<IServiceProvider, LockRouter> Routers = [];

    /// <summary>Silence is a matter of real time, also in a test that controls the clock of its leases.</summary>
    private static readonly TimeProvider Time = TimeProvider.System;

    private readonly Lock _gate = new();
    private readonly ColdStart _coldStart;
    private readonly StandbySupport _support;
    private readonly IGrainContextAccessor? _contexts;
    private readonly SiloRenewals _renewals;
    private readonly SilenceSurvey _survey;
    private readonly ILogger? _log;
    private volatile StandbyView? _view;
    private TaskCompletionSource? _nextSurvey;
    private bool _isSurveying;

    private LockRouter(IServiceProvider services)
    {
        References = new(services);
        _coldStart = services.GetService<ColdStart>() ?? ColdStart.OfProcess;
        _contexts = services.GetService<IGrainContextAccessor>();
        _log = services.GetService<ILoggerFactory>()?.CreateLogger("LockActors.Client.Orleans");
        _support = new(services, _log);
        var buckets = services.GetService<ILocalSiloDetails>() is not null
            ? 1
            : services.GetRequiredService<IOptions<ClientMessagingOptions>>().Value.ClientSenderBuckets;
        _survey = new(References, buckets, Time);
        _renewals = new(References, Time);
    }

    /// <summary>Raised when calls take another way, so that waiters can queue there at once.</summary>
    public event Action? Switched;

    /// <summary>Null while calls go to their grains.</summary>
    public StandbyView? View => _view;

    public StandbyReferences References { get; }

    public bool HasStandbys => (_support.IsClusterWide && References.IsSupported && !_survey.BacksOff) || _view != null;

    /// <summary>The router of the Orleans client or silo that has created a reference; null for a test's own.</summary>
    public static LockRouter? Of(IAddressable grain) => GrainReferenceServices.Of(grain) is { } services
        ? Routers.GetValue(services, static services => new(services))
        : null;

    /// <summary>Calls a lock's grain or its standby.</summary>
    public ValueTask<T> CallAsync<TState, T>(ILockGrain grain, LockKey key, LockCall<TState, T> call) => CallAsync(
        static (view, it) => view?.CallAsync(it.key, it.call, it.caller)
            ?? it.call.Send(it.grain, it.call.State).AsTask(),
        (grain, key, call, caller: new CallingGrain(_contexts?.GrainContext)),
        call.MayRunTwice,
        static (it, late) => it.call.OnRepeated?.Invoke(it.call.State, late));

    /// <summary>Sends a batch of renewals to the silo of its locks, or to their standbys.</summary>
    /// <param name="grain">The renewal grain that forwards them otherwise.</param>
    /// <param name="silo">The silo that has last renewed them; null if it is unknown.</param>
    public async Task<RenewResult[]> RenewManyAsync(ILockRenewalGrain grain, RenewCall[] calls, string? silo)
    {
        var results = await CallAsync(
                (view, calls) => view?.RenewManyAsync(calls, silo) ?? _renewals.SendAsync(grain, calls, silo), calls)
            .ConfigureAwait(false);
        if (Array.Exists(results, static result => result is { Outcome: RenewOutcome.Unavailable, WasFiltered: false }))
        {
            // A batch is answered in time even if the silo of a lock is silent.
            _ = SurveyAsync();
        }

        return results;
    }

    /// <summary>Makes a call, and repeats it if the way changes while it is unanswered.</summary>
    /// <param name="send">Sends the call through a view, or without one to its grain.</param>
    /// <param name="onRepeated">Gets each call that was repeated, and that a paused silo may still run.</param>
    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    public async ValueTask<T> CallAsync<TState, T>(
        Func<StandbyView?, TState, Task<T>> send,
        TState state,
        bool mayRunTwice = true,
        Action<TState, Task<T>>? onRepeated = null)
    {
        while (true)
        {
            var view = _view;
            var call = send(view, state);
            await ((Task)call).WaitAsync(LockRequest.OverdueAfter, Time)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (IsAnswered(call) || !await MustRepeatAsync(call, view).ConfigureAwait(false) || !mayRunTwice)
            {
                return await call.ConfigureAwait(false);
            }

            _ = call.Observed();
            onRepeated?.Invoke(state, call);
        }
    }

    /// <summary>Requests a survey, which all callers share.</summary>
    /// <returns>A task that completes when the next one has ended. It never fails.</returns>
    public Task SurveyAsync()
    {
        lock (_gate)
        {
            if (!_isSurveying)
            {
                _isSurveying = true;
                _ = BackgroundWork.Detach(() => Task.Run(KeepSurveyingAsync)).Observed();
            }

            return (_nextSurvey ??= new(TaskCreationOptions.RunContinuationsAsynchronously)).Task;
        }
    }

    /// <summary>The rejection of a call filter is an answer.</summary>
    private static bool IsAnswered(Task call) =>
        call.IsCompleted && !(call.Exception?.InnerException is { } error && GrainCallErrors.IsSilence(error));

    private async Task<bool> MustRepeatAsync(Task call, StandbyView? used)
    {
        var until = Time.Monotonic() + RepeatWithin;
        while (HasStandbys && !IsAnswered(call) && !HasOtherView() && Time.Monotonic() < until)
        {
            if (call.IsCompleted)
            {
                await SurveyAsync().ConfigureAwait(false);
                break;
            }

            var next = _coldStart.IsInProgress() ? Task.Delay(SilenceProbe.Step, Time) : SurveyAsync();
            await Task.WhenAny(call, next).ConfigureAwait(false);
        }

        return !IsAnswered(call) && HasOtherView() && Time.Monotonic() < until;

        bool HasOtherView() => _view is { } view && view != used;
    }

    private async Task KeepSurveyingAsync()
    {
        while (true)
        {
            var view = await _survey.RunAsync(_view).ConfigureAwait(false);
            BackgroundWork.Guard(() => SwitchTo(view), static _ => { });
            lock (_gate)
            {
                _nextSurvey?.SetResult();
                _nextSurvey = null;
            }

            var interval = view is null ? _survey.Interval : SilenceSurvey.ShortestInterval;
            await Task.Delay(interval, Time).ConfigureAwait(false);
            lock (_gate)
            {
                _isSurveying = view is not null || _nextSurvey is not null;
                if (!_isSurveying)
                {
                    return;
                }
            }
        }
    }

    private void SwitchTo(StandbyView? view)
    {
        var before = _view;
        _view = view;
        if (view == before)
        {
            view?.ForgetLocations();
            return;
        }

        Switched?.Invoke();
        if (view is null)
        {
            _log?.StandbysLeft();
        }
        else if (before is null || view.Silent.Except(before.Silent).Any())
        {
            _log?.StandbysInUse(
                view.Silent is [] ? "a gateway" : string.Join(", ", view.Silent.Select(static one => $"silo {one}")));
        }
    }
}

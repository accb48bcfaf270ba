using System.Runtime.CompilerServices;
using LockActors.Contracts;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace LockActors.Client.Orleans;

/// <summary>Routes each call of one Orleans client or silo: straight to its grain, on a <see cref="Detour"/> while a
/// silo or a gateway is silent, or around a gateway that sheds load.</summary>
/// <remarks>An overdue call starts a survey, and is repeated only if that finds something silent, or if its grain
/// answers only through another silo. A slow store therefore gets no call twice, and a healthy cluster no further
/// message.</remarks>
internal sealed class LockRouter(IRoutes routes, TimeProvider time, ColdStart coldStart, ILogger? log)
{
    /// <summary>The most repetitions of a call through other gateways, after one has shed it.</summary>
    private const int MaxShedRepeats = 3;

    /// <summary>The most surveys that a failed release waits for. A silo that is cut off from the store is found within
    /// a few surveys.</summary>
    private const int MaxSurveysForRelease = 10;

    /// <summary>The age up to which a call is repeated. The caller of an older one has retried or given up.</summary>
    private static readonly TimeSpan RepeatWithin = TimeSpan.FromSeconds(4);

    private static readonly ConditionalWeakTable<IServiceProvider, LockRouter> Routers = [];

    private readonly Lock _gate = new();
    private readonly SilenceSurvey _survey = new(routes, time);
    private readonly RepeatTurns _repeats = new();
    private readonly KeyDetours _keyDetours = new(routes, time, log);
    private volatile Detour? _detour;
    private TaskCompletionSource? _nextSurvey;
    private bool _isSurveying;

    /// <summary>Raised when a detour begins, changes or ends, so that waiters can queue at the new activation at once.
    /// </summary>
    public event Action? Switched;

    /// <summary>The detour that the last survey has chosen; null if there is none.</summary>
    public Detour? Detour => _detour;

    /// <inheritdoc cref="SilenceSurvey.Blocked"/>
    public Detour? Blocked => _survey.Blocked;

    /// <summary>What the last survey has found; null if nothing needs a detour.</summary>
    public ClusterSurvey? Findings => (_detour ?? Blocked)?.Cluster;

    public SilenceDurations Silences { get; } = new(time);

    /// <remarks>Only a backlog is worth suspending a detour for, because that divides a lock's waiters between its
    /// grain and its standby, which can change their order.</remarks>
    public RouterState State => (_detour, _survey) switch
    {
        ({ HasBacklog: true }, { LateAnswers.SuspendDetours: true }) => RouterState.Suspended,
        (not null, _) => RouterState.OnDetour,
        _ when !routes.AreAvailable || _survey.BacksOff => RouterState.Off,
        (_, { Blocked: not null }) => RouterState.Blocked,
        _ => RouterState.Direct,
    };

    /// <summary>Whether calls can take a detour. If not, they need not pass the router.</summary>
    public bool IsActive => State != RouterState.Off;

    /// <summary>Whether the router currently sends calls around every gateway that is silent or sheds load.</summary>
    public bool AvoidsBadGateways => routes.AreAvailable && !_survey.BacksOff && _survey.Blocked is null;

    /// <summary>The detour that a batch of renewals takes around a silo without standbys.</summary>
    private Detour? DetourOfRenewals => Blocked is { } blocked && !_survey.LateAnswers.SuspendDetours ? blocked : null;

    private IGrainContextAccessor? Contexts { get; init; }

    private SiloRenewals? Renewals { get; init; }

    /// <summary>The router of the Orleans client or silo that has created a reference; null for a test's own.</summary>
    public static LockRouter? Of(IAddressable grain) =>
        GrainReferenceServices.Of(grain) is { } services ? Routers.GetValue(services, Create) : null;

    /// <summary>Calls a lock's grain or its standby.</summary>
    public ValueTask<T> CallAsync<TGrain, TState, T>(TGrain grain, LockKey key, LockCall<TGrain, TState, T> call)
        where TGrain : IAddressable => CallAsync(
            static (detour, it) => detour is null
                ? it.call.Send(it.grain, it.call.State).AsTask()
                : it.call.SendAsync(detour, it.key, it.caller),
            (grain, key, call, caller: new CallingGrain(Contexts?.GrainContext)),
            new(call.MayRunTwice, call.AvoidsShedding, grain, key),
            static (it, late) => it.call.OnRetriedElsewhere?.Invoke(it.call.State, late));

    /// <summary>Sends a batch of renewals to the silo of its locks, or to their standbys.</summary>
    /// <param name="grain">The renewal grain that forwards them otherwise.</param>
    /// <param name="silo">The silo that has last renewed them; null if it is unknown.</param>
    public ValueTask<RenewResult[]> RenewManyAsync(ILockRenewalGrain grain, RenewCall[] calls, string? silo)
    {
        var address = silo is null ? null : SiloAddress.FromParsableString(silo);
        return CallAsync(detour => (detour ?? DetourOfRenewals)?.RenewManyAsync(calls, address)
            ?? Renewals!.SendAsync(grain, calls, address));
    }

    /// <summary>Makes a call that may run twice.</summary>
    /// <param name="send">Sends the call on a detour, or without one to its grain.</param>
    public ValueTask<T> CallAsync<T>(Func<Detour?, Task<T>> send) => CallAsync(
        static (detour, send) => send(detour),
        send,
        new(MayRunTwice: true, AvoidsShedding: true),
        onRetriedElsewhere: null);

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

    private static LockRouter Create(IServiceProvider services)
    {
        var log = services.GetService<ILoggerFactory>()?.CreateLogger("LockActors.Client.Orleans");
        var time = SystemClock.Of(services);
        var routes = new ClusterRoutes(services, time, log);
        return new(routes, time, services.GetService<ColdStart>() ?? ColdStart.OfProcess, log)
        {
            Contexts = services.GetService<IGrainContextAccessor>(),
            Renewals = new(routes.References, time),
        };
    }

    /// <summary>Whether a call has a result, or has failed for another reason than silence, such as a call filter's
    /// rejection.</summary>
    private static bool IsAnswered(Task call) =>
        call.IsCompleted && !(call.Exception?.InnerException is { } error && GrainCallErrors.IsSilence(error));

    /// <summary>Binds a call to its state. It is a separate method, so that only an overdue or failed call allocates
    /// closures.</summary>
    private static Func<Detour?, Task<T>> Bind<TState, T>(Func<Detour?, TState, Task<T>> send, TState state) =>
        detour => send(detour, state);

    private static Action<Task<T>> Bind<TState, T>(Action<TState, Task<T>>? onRetriedElsewhere, TState state) =>
        late => onRetriedElsewhere?.Invoke(state, late);

    /// <summary>Whether a result says that its silo cannot reach the store or, for a batch, the silo of one of its
    /// locks.</summary>
    private static bool ShowsOutage<T>(T result) => result switch
    {
        AcquireResult { ReportsOutage: true } => true,
        RenewResult { Outcome: RenewOutcome.Unavailable, WasFiltered: false } => true,
        ReleaseResult { AwaitsStore: true } => true,
        RevokeOutcome.Unavailable => true,
        RenewResult[] batch => Array.Exists(batch, ShowsOutage),
        _ => false,
    };

    /// <summary>Makes a call, and resends it if the route changes before it is answered.</summary>
    /// <param name="onRetriedElsewhere">Gets each call that was repeated, and that a paused silo may still run.</param>
    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    private async ValueTask<T> CallAsync<TState, T>(
        Func<Detour?, TState, Task<T>> send, TState state, Policy policy, Action<TState, Task<T>>? onRetriedElsewhere)
    {
        var used = DetourOf(policy);
        var call = send(used, state);
        await UntilOverdueAsync(call);
        var result = call.IsCompletedSuccessfully
            ? await call.ConfigureAwait(false)
            : await FollowAsync(call, used, Bind(send, state), policy, Bind(onRetriedElsewhere, state))
                .ConfigureAwait(false);
        if (ShowsOutage(result))
        {
            _ = result is ReleaseResult release && (policy.MayRunTwice || release.IsIdempotent)
                ? RepeatAtStandbyAsync(used, Bind(send, state)).Observed()
                : SurveyAsync();
        }

        return result;
    }

    /// <summary>The detour that a call takes now.</summary>
    private Detour? DetourOf(in Policy policy) => _detour is { } detour
        ? (State == RouterState.OnDetour ? detour : null)
        : (policy.Key is { } key ? _keyDetours.Of(key) : null);

    private ConfiguredTaskAwaitable UntilOverdueAsync(Task call) =>
        call.WaitAsync(LockRequest.OverdueAfter, time).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

    /// <summary>Awaits an overdue or failed call. Repeats it whenever the detour changes while it is unanswered, and
    /// after a gateway has shed it.</summary>
    private async Task<T> FollowAsync<T>(
        Task<T> call, Detour? used, Func<Detour?, Task<T>> send, Policy policy, Action<Task<T>> onRetriedElsewhere)
    {
        TimeSpan? sent = used is null && !call.IsCompleted ? time.Monotonic() - LockRequest.OverdueAfter : null;
        for (var sheds = 0; ;)
        {
            if (call.Exception?.InnerException is GatewayTooBusyException
                && policy.AvoidsShedding && AvoidsBadGateways && sheds++ < MaxShedRepeats)
            {
                var others = _survey.RandomRoutes;
                call = send(new(others[Random.Shared.Next(others.Length)], used?.Cluster ?? new(), time));
                sent = null;
                await UntilOverdueAsync(call);
            }
            else if (await MustRepeatAsync(call, used, policy).ConfigureAwait(false) && policy.MayRunTwice)
            {
                using var turn = _repeats.Request();
                if (!turn.Begins.IsCompleted)
                {
                    _detour?.HasBacklog = true;
                }

                await Task.WhenAny(turn.Begins, call).ConfigureAwait(false);
                if (!IsAnswered(call) && DetourOf(policy) is { } other)
                {
                    onRetriedElsewhere(call.Observed());
                    call = send(used = other);
                    sent = null;
                    await UntilOverdueAsync(call);
                }
            }
            else
            {
                var result = await call.ConfigureAwait(false);
                if (sent is { } at && !ShowsOutage(result))
                {
                    _survey.LateAnswers.Add(at);
                }

                return result;
            }
        }
    }

    /// <summary>Repeats a release that a silo could not write, if that silo turns out to be cut off from the store.
    /// </summary>
    private async Task RepeatAtStandbyAsync<T>(Detour? used, Func<Detour?, Task<T>> send)
    {
        for (var surveys = 0; surveys < MaxSurveysForRelease; surveys++)
        {
            await SurveyAsync().ConfigureAwait(false);
            if (_detour is { Cluster.UsesStandbys: true } detour && detour != used)
            {
                await send(detour).ConfigureAwait(false);
                return;
            }
        }
    }

    private async Task<bool> MustRepeatAsync(Task call, Detour? used, Policy policy)
    {
        var until = time.Monotonic() + RepeatWithin;
        var suspectAt = time.Monotonic() + KeyDetours.SuspectAfter - LockRequest.OverdueAfter;
        while (IsActive && !IsAnswered(call) && !HasOtherDetour() && time.Monotonic() < until)
        {
            if (used is null && policy.Target is { } target)
            {
                _survey.AddOverdueGrain(target);
            }

            if (used is null && time.Monotonic() >= suspectAt && State == RouterState.Direct
                && policy is { Target: ILockGrain grain, Key: { } key })
            {
                suspectAt = until;
                _keyDetours.Watch(key, grain, isNeeded: () => State == RouterState.Direct);
            }

            if (call.IsCompleted)
            {
                await SurveyAsync().ConfigureAwait(false);
                break;
            }

            var next = coldStart.IsInProgress() ? Task.Delay(SilenceProbe.Step, time) : SurveyAsync();
            await Task.WhenAny(call, next).ConfigureAwait(false);
        }

        return !IsAnswered(call) && HasOtherDetour() && time.Monotonic() < until;

        bool HasOtherDetour() => DetourOf(policy) is { } detour && detour != used;
    }

    private async Task KeepSurveyingAsync()
    {
        var hasLoggedBlockage = false;
        while (true)
        {
            var detour = await _survey.RunAsync(_detour).ConfigureAwait(false);
            BackgroundWork.Guard(() => SwitchTo(detour), static _ => { });
            Silences.Update(Findings);
            var blocked = _survey.StaysBlocked ? _survey.Blocked : null;
            if (blocked is not null && !hasLoggedBlockage)
            {
                BackgroundWork.Guard(() => log?.Blocked(blocked.Cluster), static _ => { });
            }

            hasLoggedBlockage = blocked is not null;
            lock (_gate)
            {
                _nextSurvey?.SetResult();
                _nextSurvey = null;
            }

            var interval = detour is null ? _survey.Interval : SilenceSurvey.ShortestInterval;
            await Task.Delay(interval, time).ConfigureAwait(false);
            lock (_gate)
            {
                _isSurveying = detour is not null || _survey.Blocked is not null || _nextSurvey is not null;
                if (!_isSurveying)
                {
                    return;
                }
            }
        }
    }

    private void SwitchTo(Detour? detour)
    {
        var before = _detour;
        _detour = detour;
        if (detour == before)
        {
            detour?.ForgetLocations();
            return;
        }

        Switched?.Invoke();
        log?.Switched(before?.Cluster, detour?.Cluster);
    }

    /// <param name="Target">The grain of the call, if it has one.</param>
    /// <param name="Key">The key of that grain.</param>
    private readonly record struct Policy(
        bool MayRunTwice, bool AvoidsShedding, IAddressable? Target = null, LockKey? Key = null);
}

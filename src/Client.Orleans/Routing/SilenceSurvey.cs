using System.Collections.Concurrent;
using LockActors.Contracts;

namespace LockActors.Client.Orleans;

/// <summary>Finds a route that answers, and asks its entry which silos are silent. One survey runs at a time.
/// </summary>
internal sealed class SilenceSurvey(IRoutes routes, TimeProvider time)
{
    /// <summary>How many random routes are tried. With two of three gateways silent, all fail once in 650 surveys.
    /// </summary>
    private const int Routes = 16;

    /// <summary>How many of them are tried first. A gateway that does not know the standby grains, as after a rollback,
    /// logs an error for each ping, and reads no other call of this client meanwhile.</summary>
    private const int FirstRoutes = 3;

    /// <summary>The most overdue calls whose gateways one survey pings.</summary>
    private const int MaxOverduePings = 4;

    public static readonly TimeSpan ShortestInterval = TimeSpan.FromMilliseconds(400);

    /// <summary>The timeout of one survey. A survey that takes longer changes nothing, because its route may have
    /// fallen silent. It exceeds the longest time that a silent target is given.</summary>
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(2.4);

    /// <summary>The timeout of a survey that follows one that has timed out, so that an overloaded cluster completes a
    /// survey too.</summary>
    private static readonly TimeSpan LongTimeout = TimeSpan.FromSeconds(8);

    /// <summary>How long the current route may take to answer before other routes are tried.</summary>
    private static readonly TimeSpan RouteTimeout = TimeSpan.FromMilliseconds(400);

    /// <summary>How long random routes are reused. Each new route costs an activation, which an overloaded cluster
    /// should not pay in every survey.</summary>
    private static readonly TimeSpan RouteLifetime = TimeSpan.FromSeconds(5);

    private static readonly TimeSpan FirstBackoff = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan LongestBackoff = TimeSpan.FromSeconds(16);

    private readonly SlowAnswers _slowAnswers = new(time);
    private readonly ConcurrentQueue<IAddressable> _overdue = new();
    private volatile RoutePool? _pool;
    private volatile Blockage? _blocked;
    private List<SilenceProbe> _silentProbes = [];
    private bool _hasEntryFailed;
    private TimeSpan _timeout = Timeout;
    private TimeSpan _backoff = FirstBackoff;
    private TimeSpan _backsOffUntil = TimeSpan.MinValue;

    /// <summary>Whether a recent survey has found no route that can be used, so that none is started for a while.
    /// </summary>
    public bool BacksOff => time.Monotonic() < _backsOffUntil;

    /// <summary>The pause between surveys that find nothing. It grows in a busy cluster, whose load they add to.
    /// </summary>
    public TimeSpan Interval => ShortestInterval + (_slowAnswers.Allowance / 2);

    /// <summary>The detour of the last survey, if that has found a silent silo, but no standbys. Only batches of
    /// renewals and monitoring calls take it, which a silo serves itself. Other calls go straight to their grains,
    /// because an entry would have to look those up in the directory, a part of which is on the silent silo.</summary>
    public Detour? Blocked => _blocked?.Detour;

    /// <summary>Whether <see cref="Blocked"/> has lasted for longer than a busy silo misses its pings.</summary>
    public bool StaysBlocked => time.Monotonic() >= _blocked?.Since + LateAnswers.MaxDetourSuspension;

    public LateAnswers LateAnswers { get; } = new(time);

    /// <summary>A pool of random routes, which is replaced after <see cref="RouteLifetime"/>.</summary>
    public IRoute[] RandomRoutes =>
        (_pool is { } pool && time.Monotonic() < pool.Until ? pool : _pool = NewPool()).Routes;

    /// <summary>Lets the next survey also ping the gateway of a grain whose call is overdue.</summary>
    public void AddOverdueGrain(IAddressable grain)
    {
        if (_overdue.Count < MaxOverduePings && !_overdue.Contains(grain))
        {
            _overdue.Enqueue(grain);
        }
    }

    /// <returns>The current detour if it still applies, a new one, or null if calls can go to their grains.</returns>
    public async Task<Detour?> RunAsync(Detour? current)
    {
        try
        {
            var findings = await CollectFindingsAsync(current).Observed().WaitAsync(_timeout, time)
                .ConfigureAwait(false);
            (_timeout, _backoff, _backsOffUntil) = (Timeout, FirstBackoff, TimeSpan.MinValue);
            _hasEntryFailed = false;
            return Apply(findings, current);
        }
        catch (TimeoutException)
        {
            (_timeout, _pool) = (LongTimeout, null);
            return current;
        }
        catch (Exception error) when (GrainCallErrors.IsOutage(error) && !_hasEntryFailed)
        {
            // The entry has just failed or sheds load, so the next survey tries other routes.
            _hasEntryFailed = true;
            _pool = null;
            return current;
        }
        catch (Exception)
        {
            // A call filter may also reject the survey. The calls of locks report their own errors.
            (_backsOffUntil, _pool) = (time.Monotonic() + _backoff, null);
            _backoff = _backoff < LongestBackoff ? 2 * _backoff : _backoff;
            _blocked = null;
            return null;
        }
    }

    private static Task<bool> PingAsync(IRoute route) => route.Entry.PingAsync(wasSilent: false).Observed();

    /// <summary>Returns the pings for a route's probe. An open ping is the first of them, because a second one would
    /// only queue behind it.</summary>
    private static Func<Task> ContinuePinging(IRoute route, Task sent)
    {
        var open = sent.IsCompleted ? null : sent;
        return () => Interlocked.Exchange(ref open, null) ?? PingAsync(route);
    }

    /// <summary>Whether a ping has reached a gateway that does not know the standby grains.</summary>
    private static bool IsUnknownToGateway(Task ping) => ping.Exception?.InnerException is TypeLoadException;

    /// <summary>Applies the findings of a survey that has ended in time.</summary>
    private Detour? Apply(Findings findings, Detour? current)
    {
        var (route, cluster, silentProbes) = findings;
        _silentProbes = silentProbes;
        _overdue.Clear();
        _blocked = findings.IsBlocked ? new(new(route, cluster, time), _blocked?.Since ?? time.Monotonic()) : null;
        LateAnswers.OnSurveyed(findings.NeedsDetour || findings.IsBlocked);
        if (!findings.NeedsDetour || (current is null && LateAnswers.SuspendDetours))
        {
            return null;
        }

        // A backlog outlasts a change of the detour, as when a silo resumes during the survey.
        return current?.Route == route && current.Cluster.IsSameAs(cluster)
            ? current
            : new(route, cluster, time) { HasBacklog = current is { HasBacklog: true } };
    }

    /// <summary>Runs one survey. It applies none of its findings, because it goes on after its timeout.</summary>
    private async Task<Findings> CollectFindingsAsync(Detour? current)
    {
        var (route, probes) = current is not null && await AnswersAsync(current.Route).ConfigureAwait(false)
            ? (current.Route, _silentProbes)
            : await FindRouteAsync(current?.Route).ConfigureAwait(false);
        var asking = route.SurveyAsync();
        var choosing = ChooseRouteAsync(current?.Route, route);
        await Task.WhenAll([asking, choosing, .. probes.Select(probe => probe.CheckAsync(() => PingAsync(route)))])
            .ConfigureAwait(false);
        return new(
            await choosing.ConfigureAwait(false),
            await asking.ConfigureAwait(false),
            probes.FindAll(static probe => probe is { IsSilent: true, HasAnswered: false }));
    }

    /// <summary>Keeps the current route unless it is silent. A merely slow one is kept, because a switch repeats every
    /// unanswered call.</summary>
    private async Task<IRoute> ChooseRouteAsync(IRoute? current, IRoute answering)
    {
        if (current is null || current == answering)
        {
            return answering;
        }

        var probe = ProbeOf(() => PingAsync(current));
        await probe.CheckAsync(() => PingAsync(answering)).ConfigureAwait(false);
        return probe.IsSilent ? answering : current;
    }

    private async Task<bool> AnswersAsync(IRoute route)
    {
        Task ping = PingAsync(route);
        await ping.WaitAsync(RouteTimeout, time).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return ping.IsCompletedSuccessfully;
    }

    private RoutePool NewPool() =>
        new([.. Enumerable.Range(0, Routes).Select(_ => routes.NewRoute())], time.Monotonic() + RouteLifetime);

    private SilenceProbe ProbeOf(Func<Task> ping) => new(_ => ping(), time, _slowAnswers);

    /// <returns>The route that answers first, and a probe for each ping that is still unanswered.</returns>
    private async Task<(IRoute Route, List<SilenceProbe> Probes)> FindRouteAsync(IRoute? current)
    {
        var pool = RandomRoutes;
        if (routes.IsEntry)
        {
            return (current ?? pool[0], []);
        }

        var pings = pool[..FirstRoutes].Select(static route => (Route: route, Answer: PingAsync(route))).ToList();
        Task first = Task.WhenAny(pings.Select(static ping => ping.Answer));
        await first.WaitAsync(RouteTimeout / 4, time).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (pings.Find(static ping => IsUnknownToGateway(ping.Answer)).Route is { } refusing)
        {
            return (refusing, []);
        }

        pings.AddRange(pool[FirstRoutes..].Select(static route => (route, PingAsync(route))));
        await foreach (var answer in Task.WhenEach(pings.Select(static ping => ping.Answer)).ConfigureAwait(false))
        {
            if (answer.IsCompletedSuccessfully)
            {
                var unanswered = pings.Where(static ping => !ping.Answer.IsCompletedSuccessfully)
                    .Select(static ping => ContinuePinging(ping.Route, ping.Answer));
                var probes = unanswered.Concat(routes.PingsBeside([.. _overdue])).Select(ProbeOf);
                return (pings.Find(ping => ping.Answer == answer).Route, [.. probes]);
            }
        }

        throw new IOException("No gateway answers.");
    }

    /// <param name="Route">A route that answers.</param>
    /// <param name="SilentProbes">The probes of the gateways and routes that do not.</param>
    private sealed record Findings(IRoute Route, ClusterSurvey Cluster, List<SilenceProbe> SilentProbes)
    {
        public bool IsBlocked => Cluster is { Silent: not [], UsesStandbys: false };

        public bool NeedsDetour => Cluster.UsesStandbys || (SilentProbes is not [] && !IsBlocked);
    }

    private sealed record Blockage(Detour Detour, TimeSpan Since);

    private sealed record RoutePool(IRoute[] Routes, TimeSpan Until);
}

using LockActors.Contracts;

namespace LockActors.Client.Orleans;

/// <summary>Finds a gateway that answers, and asks its silo which silos are silent. One survey runs at a time.
/// </summary>
/// <param name="buckets">See <see cref="GatewayRoute"/>.</param>
internal sealed class SilenceSurvey(StandbyReferences grains, int buckets, TimeProvider time)
{
    /// <summary>How many random routes are tried. With two of three gateways silent, all fail once in 650 surveys.
    /// </summary>
    private const int Routes = 16;

    /// <summary>How many of them are tried first. After a rollback, a gateway of release 0.8 logs an error for each
    /// ping, and reads no other call of this client meanwhile.</summary>
    private const int FirstRoutes = 3;

    public static readonly TimeSpan ShortestInterval = TimeSpan.FromMilliseconds(400);

    /// <summary>A survey that takes longer changes nothing, because its gateway may have fallen silent.</summary>
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(2);

    /// <summary>Applies after a timeout, so that an overloaded cluster completes a survey too.</summary>
    private static readonly TimeSpan LongTimeout = TimeSpan.FromSeconds(8);

    /// <summary>How long the current route may take to answer before other routes are tried.</summary>
    private static readonly TimeSpan RouteTimeout = TimeSpan.FromMilliseconds(400);

    /// <summary>Each new route costs an activation, which an overloaded cluster should not pay in every survey.
    /// </summary>
    private static readonly TimeSpan RouteLifetime = TimeSpan.FromSeconds(5);

    private static readonly TimeSpan FirstBackoff = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan LongestBackoff = TimeSpan.FromSeconds(16);

    private readonly SlowAnswers _slowAnswers = new(time);
    private List<GatewayRoute> _routes = [];
    private TimeSpan _routesExpireAt = TimeSpan.MinValue;
    private List<SilenceProbe> _silentRoutes = [];
    private TimeSpan _timeout = Timeout;
    private TimeSpan _backoff = FirstBackoff;
    private TimeSpan _backsOffUntil = TimeSpan.MinValue;

    /// <summary>Whether a recent survey has found no gateway, or no standbys. Calls then do without them.</summary>
    public bool BacksOff => time.Monotonic() < _backsOffUntil;

    /// <summary>The pause between surveys that find nothing. It grows in a busy cluster, whose load they add to.
    /// </summary>
    public TimeSpan Interval => ShortestInterval + (2 * _slowAnswers.Delay);

    /// <returns>The current view if it still applies, a new one, or null if calls can go to their grains.</returns>
    public async Task<StandbyView?> RunAsync(StandbyView? current)
    {
        try
        {
            (var view, _silentRoutes) = await AskAsync(current).Observed().WaitAsync(_timeout, time)
                .ConfigureAwait(false);
            (_timeout, _backoff, _backsOffUntil) = (Timeout, FirstBackoff, TimeSpan.MinValue);
            return view;
        }
        catch (TimeoutException)
        {
            (_timeout, _routesExpireAt) = (LongTimeout, TimeSpan.MinValue);
            return current;
        }
        catch (Exception)
        {
            // A call filter may also reject the survey. The calls of locks report their own errors.
            _backsOffUntil = time.Monotonic() + _backoff;
            _backoff = _backoff < LongestBackoff ? 2 * _backoff : _backoff;
            return null;
        }
    }

    private async Task<(StandbyView? View, List<SilenceProbe> SilentRoutes)> AskAsync(StandbyView? current)
    {
        var (route, probes) = current is not null && await AnswersAsync(current.Route).ConfigureAwait(false)
            ? (current.Route, _silentRoutes)
            : await FindRouteAsync(current?.Route).ConfigureAwait(false);
        var asking = route.Entry.FindSilentSilosAsync();
        var choosing = KeepUnlessSilentAsync(current?.Route, route);
        await Task.WhenAll([asking, choosing, .. probes.Select(probe => probe.CheckAsync(() => PingAsync(route)))])
            .ConfigureAwait(false);
        var chosen = await choosing.ConfigureAwait(false);
        var silentRoutes = probes.FindAll(static probe => probe is { IsSilent: true, HasAnswered: false });
        var view = await asking.ConfigureAwait(false) switch
        {
            null => throw new NotSupportedException("The cluster has no standbys now."),
            [] when silentRoutes is [] => null,
            var silos when current?.Route == chosen && current.Silent.SequenceEqual(silos) => current,
            var silos => new StandbyView(chosen, silos),
        };
        if (current is null && view is not null)
        {
            // Call filters do not see the probes, but may reject this call, which every key needs.
            await chosen.Entry.LocateAsync([]).ConfigureAwait(false);
        }

        return (view, silentRoutes);
    }

    private static Task<bool> PingAsync(GatewayRoute route) => route.Entry.PingAsync(wasSilent: false).Observed();

    private static bool ShowsNoStandbys(Task<bool> ping) =>
        ping is { IsCompletedSuccessfully: true, Result: false } or { Exception.InnerException: TypeLoadException };

    private GatewayRoute NewRoute() => new(grains, Random.Shared.Next(buckets), buckets);

    /// <summary>A route that is merely slow stays, because a switch repeats every unanswered call.</summary>
    private async Task<GatewayRoute> KeepUnlessSilentAsync(GatewayRoute? current, GatewayRoute answering)
    {
        if (current is null || current == answering)
        {
            return answering;
        }

        var probe = new SilenceProbe(_ => PingAsync(current), time, _slowAnswers);
        await probe.CheckAsync(() => PingAsync(answering)).ConfigureAwait(false);
        return probe.IsSilent ? answering : current;
    }

    private async Task<bool> AnswersAsync(GatewayRoute route)
    {
        Task ping = PingAsync(route);
        await ping.WaitAsync(RouteTimeout, time).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return ping.IsCompletedSuccessfully;
    }

    /// <returns>The route that answers first, and a probe for each that has not answered yet.</returns>
    private async Task<(GatewayRoute Route, List<SilenceProbe> Probes)> FindRouteAsync(GatewayRoute? current)
    {
        if (buckets == 1)
        {
            return (current ?? NewRoute(), []);
        }

        if (time.Monotonic() > _routesExpireAt)
        {
            _routes = [.. Enumerable.Range(0, Routes).Select(_ => NewRoute())];
            _routesExpireAt = time.Monotonic() + RouteLifetime;
        }

        var pings = _routes[..FirstRoutes].ConvertAll(static route => (Route: route, Answer: PingAsync(route)));
        Task first = Task.WhenAny(pings.Select(static ping => ping.Answer));
        await first.WaitAsync(RouteTimeout, time).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (pings.Find(static ping => ShowsNoStandbys(ping.Answer)).Route is { } refusing)
        {
            return (refusing, []);
        }

        pings.AddRange(_routes[FirstRoutes..].Select(static route => (route, PingAsync(route))));
        await foreach (var answer in Task.WhenEach(pings.Select(static ping => ping.Answer)).ConfigureAwait(false))
        {
            if (answer.IsCompletedSuccessfully)
            {
                var probes = pings.FindAll(static ping => !ping.Answer.IsCompletedSuccessfully)
                    .ConvertAll(ping => new SilenceProbe(_ => PingAsync(ping.Route), time, _slowAnswers));
                return (pings.Find(ping => ping.Answer == answer).Route, probes);
            }
        }

        throw new IOException("No gateway answers.");
    }
}

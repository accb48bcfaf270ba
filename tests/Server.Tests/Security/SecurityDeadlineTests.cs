using LockActors.Actors;
using LockActors.Monitoring;
using LockActors.Server.Security;
using LockActors.TestKit;
using LockActors.Wire;
using Microsoft.AspNetCore.Authentication;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Options;

namespace LockActors.Server.Tests.Security;

/// <summary>The ends of sessions, budgets and cached counts, without a server.</summary>
public sealed class SecurityDeadlineTests : IDisposable
{
    private static readonly TimeSpan Tick = TimeSpan.FromTicks(1);
    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan SessionTime = TimeSpan.FromMinutes(20);
    private static readonly ApiKeyEntry Tenant = new() { Name = "team", Role = ApiRole.Lock, Prefixes = ["t/"] };

    private readonly SimClock _clock = new();
    private readonly LocalLockService _service;
    private readonly SessionStore _sessions;

    public SecurityDeadlineTests()
    {
        _service = new(time: _clock);
        var options = Options.Create(new LockServerOptions { SessionTime = SessionTime, EventHeartbeat = 4 * Second });
        _sessions = new(new KeyRing(options, NullLogger<KeyRing>.Instance), options, _clock);
    }

    public void Dispose() => _service.Dispose();

    /// <summary>A scheme that tolerates clock skew accepts an expired sign-in, which then lasts for a heartbeat.
    /// </summary>
    [Theory]
    [InlineData(90, 90)]
    [InlineData(1, 1)]
    [InlineData(0, 4)]
    [InlineData(-30, 4)]
    public void Stream_OfEachSignIn_EndsWhenThatExpires(int expiresIn, int endsAfter)
    {
        for (var round = 0; round < 2; round++)
        {
            var isOver = _sessions.Watch(RequestOf("session", expiresIn * Second));

            _clock.Advance((endsAfter * Second) - Tick);
            Assert.False(isOver());
            _clock.Advance(Tick);
            Assert.True(isOver());
        }
    }

    [Fact]
    public void EndedSession_AtEachPruning_IsListedForTheSessionTime()
    {
        foreach (var session in new[] { "first", "second" })
        {
            var isListed = _sessions.Watch(RequestOf(session, TimeSpan.FromDays(1)));
            _sessions.End(session);

            _clock.Advance(SessionTime);
            for (var other = 0; other < 1000; other++)
            {
                _sessions.End($"other-{other}");
            }

            Assert.True(isListed());
            _clock.Advance(Tick);
            _sessions.End("last");
            Assert.False(isListed());
        }
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void WaitBudget_AfterABurstOfTenMinutes_GrowsWithTheTime(bool isBacklog)
    {
        var budget = new ReportedWaitBudget(_clock);
        Assert.False(TryTake(601));
        Assert.True(TryTake(600));

        for (var round = 0; round < 2; round++)
        {
            _clock.Advance(Second - Tick);
            Assert.False(TryTake(1));
            _clock.Advance(Tick);
            Assert.True(TryTake(1));
        }

        bool TryTake(int secondsOfEachWaiter)
        {
            var waited = secondsOfEachWaiter * Second * ReportedWaitBudget.MaxWaiters;
            return budget.TryTake(
                Tenant,
                isBacklog
                    ? CallerSummary.Of(new(1, "process", 0, TimeSpan.Zero) { WaitedForOthers = waited })
                    : new(new() { Name = "", TimeWaited = waited }));
        }
    }

    [Fact]
    public async Task Overview_OfATenant_IsCountedAgainAfterEachSecond()
    {
        var cache = new TenantOverviewCache(_service, _clock);
        await cache.OfAsync(Tenant, default);
        for (var held = 1; held <= 2; held++)
        {
            await _service.AcquireAsync($"t/{held}", Some.LockRequest(held));

            _clock.Advance(Second - Tick);
            Assert.Equal(held - 1, (await cache.OfAsync(Tenant, default)).Held);
            _clock.Advance(Tick);
            Assert.Equal(held, (await cache.OfAsync(Tenant, default)).Held);
        }
    }

    [Fact]
    public async Task Usage_OfATenant_IsListedAgainAfterEachSecond()
    {
        var listings = 0;
        var counting = Interposed.Before(_service, (method, _) =>
        {
            listings += method == nameof(ILockService.ListAsync) ? 1 : 0;
            return null;
        });
        var usage = new TenantUsage(Tenant, counting, _clock);
        await ListingsAfterAsync(TimeSpan.Zero);

        for (var round = 1; round <= 2; round++)
        {
            Assert.Equal(round, await ListingsAfterAsync(Second - Tick));
            Assert.Equal(round + 1, await ListingsAfterAsync(Tick));
        }

        async Task<int> ListingsAfterAsync(TimeSpan pause)
        {
            _clock.Advance(pause);
            await usage.TakeAsync(Tenant, "t/1", Some.LockRequest(1), default);
            return listings;
        }
    }

    private DefaultHttpContext RequestOf(string session, TimeSpan expiresIn)
    {
        var user = CallerIdentity.PrincipalOf(Tenant, session);
        var ticket = new AuthenticationTicket(user, new() { ExpiresUtc = _clock.GetUtcNow() + expiresIn }, "scheme");
        var request = new DefaultHttpContext();
        request.Features.Set(CallerIdentity.Of(user));
        request.Features.Set<IAuthenticateResultFeature>(
            new SignIn { AuthenticateResult = AuthenticateResult.Success(ticket) });
        return request;
    }

    private sealed class SignIn : IAuthenticateResultFeature
    {
        public AuthenticateResult? AuthenticateResult { get; set; }
    }
}

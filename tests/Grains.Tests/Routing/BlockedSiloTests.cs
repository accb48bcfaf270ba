using LockActors.Client.Orleans;
using LockActors.Contracts;
using LockActors.TestKit;
using Microsoft.Extensions.Logging;

namespace LockActors.Grains.Tests;

/// <summary>The router beside a silo that misses its pings and has no standbys, as a new silo of a busy cluster does.
/// </summary>
public sealed class BlockedSiloTests : IDisposable
{
    private static readonly ClusterSurvey Silence = new()
    {
        Silent = [SiloAddress.FromParsableString("127.0.0.1:1@1")],
        WhyNoStandbys = "it is new",
    };

    private readonly SimClock _clock = new();
    private readonly LogLines _log = new(LogLevel.Warning);
    private readonly OwnEntry _routes = new() { Survey = Silence };
    private readonly LockRouter _router;

    public BlockedSiloTests() => _router = new(_routes, _clock, new(_clock, static () => default), _log);

    [Theory]
    [InlineData(7, 0)]
    [InlineData(8, 1)]
    [InlineData(20, 1)]
    public async Task Silence_IsLoggedOnce_WhenItHasLasted(int furtherSurveys, int warnings)
    {
        await _router.SurveyAsync().Soon();

        for (var survey = 0; survey < furtherSurveys; survey++)
        {
            await SurveyAgainAsync();
        }

        Assert.Equal(warnings, _log.All.Count(static line => line.Contains("because it is new")));
    }

    [Fact]
    public async Task Renewals_ReturnToTheirWay_WhenTheSiloAnswers()
    {
        await _router.SurveyAsync().Soon();
        Assert.False(_router.AvoidsBadGateways);

        _routes.Survey = new();
        await SurveyAgainAsync();

        Assert.True(_router.AvoidsBadGateways);
    }

    public void Dispose() => _log.Dispose();

    /// <summary>No call is overdue, so the router must survey by itself.</summary>
    private async Task SurveyAgainAsync()
    {
        await UntilIdleAsync();
        var before = _routes.Surveys;
        _clock.Advance(SilenceSurvey.ShortestInterval);
        await Poll.UntilAsync(() => _routes.Surveys > before, "the next survey", TimeSpan.FromSeconds(30));
        await UntilIdleAsync();
    }

    private Task UntilIdleAsync() => Poll.UntilAsync(
        () => _clock.IsTimerDueWithin(SilenceSurvey.ShortestInterval), "the pause", TimeSpan.FromSeconds(30));

    private sealed class OwnEntry : IRoutes, IRoute
    {
        private int _surveys;

        public required ClusterSurvey Survey { get; set; }

        public int Surveys => Volatile.Read(ref _surveys);

        public bool AreAvailable => true;

        public bool IsEntry => true;

        public IEnumerable<SiloAddress> OtherHosts => [];

        public ISiloStandbyGrain Entry => throw new NotSupportedException();

        public IRoute NewRoute() => this;

        public IEnumerable<Func<Task>> PingsBeside(IReadOnlyCollection<IAddressable> overdue) => [];

        public Task<ClusterSurvey> SurveyAsync()
        {
            Interlocked.Increment(ref _surveys);
            return Task.FromResult(Survey);
        }

        public T Reach<T>(GrainType type, string key, SiloAddress? silo)
            where T : IAddressable => throw new NotSupportedException();
    }
}

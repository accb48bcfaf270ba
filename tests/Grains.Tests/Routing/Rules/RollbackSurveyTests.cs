using LockActors.Client.Orleans;
using LockActors.Contracts;
using LockActors.TestKit;
using Microsoft.Extensions.DependencyInjection;
using NSubstitute;
using NSubstitute.Extensions;

namespace LockActors.Grains.Tests;

/// <summary>During a rollback, a client's manifest shows standbys for up to a minute after they have gone.</summary>
public sealed class RollbackSurveyTests : IDisposable
{
    private readonly ServiceProvider _services;
    private readonly SilenceSurvey _survey;
    private readonly RealRoutes _routes;
    private Task<bool> _answer = Task.FromResult(true);
    private int _pings;

    public RollbackSurveyTests()
    {
        var grains = Substitute.For<IGrainFactory>();
        var entry = new FakePeer(1) { OnPing = OnPingAsync, OnSurvey = () => _answer };
        grains.ReturnsForAll<ISiloStandbyGrain>(entry);
        grains.ReturnsForAll<ISiloRouterGrain>(entry);
        _services = new ServiceCollection().AddSingleton(grains).BuildServiceProvider();
        _routes = new(new(_services));
        _survey = new(_routes, new SimClock());
    }

    public void Dispose() => _services.Dispose();

    [Fact]
    public async Task Survey_ThroughAGatewayWithoutStandbys_SendsFewPings()
    {
        _answer = Task.FromException<bool>(new TypeLoadException());

        Assert.Null(await _survey.RunAsync(current: null));

        Assert.Equal((3, true, false), (_pings, _survey.BacksOff, _routes.AreAvailable));
    }

    [Fact]
    public async Task Survey_OfAClusterWithStandbys_PingsEveryRoute()
    {
        await _survey.RunAsync(current: null);

        Assert.Equal((16, false), (_pings, _survey.BacksOff));
    }

    [Fact]
    public async Task Survey_OfAClusterThatNoLongerRelays_TurnsTheRoutesOff()
    {
        _answer = Task.FromResult(false);

        Assert.Null(await _survey.RunAsync(current: null));

        Assert.False(_routes.AreAvailable);
    }

    private Task<bool> OnPingAsync()
    {
        _pings++;
        return _answer;
    }

    private sealed class RealRoutes(StandbyReferences grains) : IRoutes
    {
        public bool AreAvailable { get; private set; } = true;

        public bool IsEntry => false;

        public IEnumerable<SiloAddress> OtherHosts => [];

        public IRoute NewRoute() => new RelayedRoute(grains, GrainId.Create("entry", "0"), () => AreAvailable = false);

        public IEnumerable<Func<Task>> PingsBeside(IReadOnlyCollection<IAddressable> overdue) => [];
    }
}

using System.Runtime.CompilerServices;
using LockActors.Client.Orleans;
using LockActors.Contracts;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Orleans.Runtime.Messaging;
using Orleans.Runtime.Placement;
using Orleans.Serialization;
using Orleans.Storage;

namespace LockActors.Grains.Tests;

/// <summary>Checks what the folders named <c>OrleansInternals</c> assume, against the real Orleans.</summary>
/// <remarks>Five assumptions need a scenario, and are tested with it: <see cref="GatewayBuckets"/> in
/// <see cref="StandbyTests"/>, <see cref="CallingGrain"/> in <see cref="StandbyFilterTests"/>,
/// <see cref="CurrentActivationFinder"/> in <see cref="ActivationEndTests"/>, <see cref="FieldLookahead"/> in
/// <see cref="SurrogateShapeTests"/>, and <see cref="MissingTableError"/> in <see cref="LostMembershipTests"/>, which
/// has only the Redis provider.</remarks>
public sealed class OrleansInternalsTests(OneSilo silo) : IClassFixture<OneSilo>
{
    private readonly IInternalsProbeGrain _probe = silo.Grains.GetGrain<IInternalsProbeGrain>(Guid.NewGuid());

    [Fact]
    public async Task RuntimePing_ReachesTheSiloControl()
    {
        var self = silo.Services.GetRequiredService<ILocalSiloDetails>().SiloAddress;

        Assert.True(await Assert.IsAssignableFrom<Task<int>>(new RuntimePing(silo.Services).SendAsync(self)) >= 0);
    }

    [Fact]
    public void PlacementTimeout_IsAnOutageAlsoBehindAGateway()
    {
        var rejected = new Polly.Timeout.TimeoutRejectedException();
        var unserializable = Record.Exception(() => silo.Services.GetRequiredService<Serializer>()
            .SerializeToArray<object>(rejected));

        Assert.True(GrainCallErrors.IsOutage(unserializable) && GrainCallErrors.IsTransient(unserializable, default));
    }

    [Fact]
    public void Manifest_NamesTheInterfacesOfLockActors()
    {
        var cluster = ClusterFeatures.Of(silo.Services.GetRequiredService<IClusterManifestProvider>().Current);

        Assert.Equal((1, 1, true), (cluster.Callers.Length, cluster.Routers.Length, cluster.CanRelay));
    }

    [Fact]
    public async Task ResponseTimeout_IsAnOutage_WhoseCauseOmitsTheRequest()
    {
        var error = await Assert.ThrowsAsync<TimeoutException>(() => _probe.HangAsync("lease id"));
        await _probe.AnswerAsync();

        Assert.True(GrainCallErrors.IsOutage(error));
        Assert.False(GrainCallErrors.IsOutage(new TimeoutException()));
        Assert.Contains(nameof(_probe.HangAsync), error.Message, StringComparison.Ordinal);
        Assert.DoesNotContain(nameof(_probe.HangAsync), GrainCallErrors.CauseOf(error), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(typeof(SiloUnavailableException))]
    [InlineData(typeof(OrleansMessageRejectionException))]
    [InlineData(typeof(GatewayTooBusyException))]
    [InlineData(typeof(ConnectionFailedException))]
    public void TransportException_IsAnOutage(Type type) =>
        Assert.True(GrainCallErrors.IsOutage((Exception)RuntimeHelpers.GetUninitializedObject(type)));

    [Fact]
    public async Task Call_ToASiloWithoutLockGrains_IsRecognized()
    {
        using var host = BuildSilo(static _ => { });
        await host.StartAsync();

        var error = await Assert.ThrowsAnyAsync<Exception>(async () => await host.Services
            .GetRequiredService<IGrainFactory>().GetGrain<ILockGrain>("k").ConfirmAsync(Guid.NewGuid()));
        await host.StopAsync();

        Assert.Equal(GrainCallErrors.NoLockGrains, GrainCallErrors.CauseOf(error));
    }

    [Fact]
    public async Task GrainScheduler_IsCurrentOnlyInATurn() =>
        Assert.Equal((true, false), await _probe.IsGrainSchedulerCurrentAsync());

    [Fact]
    public void RequestContext_IsCapturedWithoutOrleansEntries()
    {
        using var chain = RequestContext.AllowCallChainReentrancy();
        RequestContext.Set(IPlacementDirector.PlacementHintKey, SiloAddress.Zero);
        RequestContext.Set("tenant", 42);

        Assert.Equal(3, RequestContext.Keys.Count());
        Assert.Equal("tenant", Assert.Single(ContextEntries.Capture()!.Keys));
    }

    [Fact]
    public void GrainReference_LeadsToTheServicesOfItsClient() =>
        Assert.Same(silo.Grains, GrainReferenceServices.Of(_probe)!.GetRequiredService<IClusterClient>());

    [Fact]
    public void GrainClasses_OfASilo_AreFound() =>
        Assert.Contains(typeof(InternalsProbeGrain), RegisteredGrainClasses.Of(silo.Services));

    [Fact]
    public void GatewayManager_OfAClient_IsFound() => Assert.Single(
        new ServiceCollection().AddOrleansClient(static client => client.UseLocalhostClustering()),
        OrleansServices.IsGatewayManager);

    [Fact]
    public void HostedService_OfASiloAndOfAClient_IsFound() => Assert.All(
        [silo.Services, GrainReferenceServices.Of(_probe)!],
        static services => Assert.Single(services.GetServices<IHostedService>(), OrleansServices.IsSiloOrClient));

    [Fact]
    public void Classes_OfOrleansPackages_AreRecognized() => Assert.Equal(
        [true, true, false],
        new[] { typeof(Silo), typeof(IClusterClient), GetType() }.Select(OrleansServices.IsPartOfOrleans));

    [Fact]
    public void ReferenceRuntime_TakesOtherFilters()
    {
        using var host = BuildSilo(static builder => builder.AddOutgoingGrainCallFilter(static call => call.Invoke()));

        Assert.True(new StandbyReferences(host.Services).CanRelay);
    }

    [Fact]
    public void Providers_AreRecognizedByTheirNames()
    {
        using var plain = BuildSilo(static builder => builder.AddMemoryGrainStorage("m"));
        using var distributed = BuildSilo(static builder => builder.AddDistributedGrainDirectory());

        Assert.True(OrleansProviders.IsDevelopmentClustering(plain.Services.GetRequiredService<IMembershipTable>()));
        Assert.True(OrleansProviders.IsInMemory(plain.Services.GetRequiredKeyedService<IGrainStorage>("m")));
        Assert.False(OrleansProviders.HasDistributedDirectory(plain.Services));
        Assert.True(OrleansProviders.HasDistributedDirectory(distributed.Services));
    }

    private static IHost BuildSilo(Action<ISiloBuilder> configure) => SiloHost.Build(new(LogLevel.Error), configure);
}

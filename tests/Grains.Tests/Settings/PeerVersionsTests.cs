using System.Collections.Immutable;
using Microsoft.Extensions.DependencyInjection;
using NSubstitute;
using Orleans.Metadata;

namespace LockActors.Grains.Tests;

/// <summary>What a silo learns of the releases of other silos from what they announce.</summary>
public sealed class PeerVersionsTests(OneSilo silo) : IClassFixture<OneSilo>
{
    private static readonly GrainType Locks = GrainType.Create("lock");

    private GrainManifest Today =>
        Assert.Single(silo.Services.GetRequiredService<IClusterManifestProvider>().Current.AllGrainManifests);

    [Fact]
    public void SilosOfToday_KnowSecondRows()
    {
        var releases = silo.Services.GetRequiredService<PeerVersions>();

        Assert.True(Today.Grains.ContainsKey(Locks));
        Assert.Equal((false, false), (releases.HaveFirst, releases.HaveOneRow));
    }

    [Fact]
    public void SiloOfTheFirstRelease_IsKnownByAGrainThatOnlyItHas()
    {
        var none = new GrainProperties(ImmutableDictionary.Create<string, string>(StringComparer.Ordinal));
        var first = new GrainManifest(
            ImmutableDictionary<GrainType, GrainProperties>.Empty
                .Add(Locks, none)
                .Add(GrainType.Create("locksilo"), none),
            Today.Interfaces);

        var releases = new PeerVersions(Announce(Today, first));

        Assert.Equal((true, true), (releases.HaveFirst, releases.HaveOneRow));
    }

    private static IClusterManifestProvider Announce(params GrainManifest[] silos)
    {
        var manifests = Substitute.For<IClusterManifestProvider>();
        manifests.Current.Returns(new ClusterManifest(
            new MajorMinorVersion(1, 0),
            silos.Select(static (manifest, at) =>
                KeyValuePair.Create(SiloAddress.FromParsableString($"127.0.0.1:{at + 1}@1"), manifest))
                .ToImmutableDictionary()));
        return manifests;
    }
}

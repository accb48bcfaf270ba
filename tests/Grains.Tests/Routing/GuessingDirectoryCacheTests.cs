using System.Collections.Immutable;
using Microsoft.Extensions.DependencyInjection;
using Orleans.Configuration;
using Orleans.Runtime.GrainDirectory;

namespace LockActors.Grains.Tests;

/// <summary>When a silo guesses the location of a grain.</summary>
public sealed class GuessingDirectoryCacheTests
{
    private static readonly SiloAddress Self = SiloAddress.FromParsableString("127.0.0.1:1@1");
    private static readonly SiloAddress Other = SiloAddress.FromParsableString("127.0.0.1:2@1");
    private static readonly GrainId Lock = GrainId.Create("lock", "orders/1");

    [Theory]
    [InlineData(SiloStatus.Active, SiloStatus.Active, true)]
    [InlineData(SiloStatus.Active, SiloStatus.Joining, true)]
    [InlineData(SiloStatus.Active, SiloStatus.Dead, true)]
    [InlineData(SiloStatus.Active, SiloStatus.ShuttingDown, false)]
    [InlineData(SiloStatus.Active, SiloStatus.Stopping, false)]
    [InlineData(SiloStatus.Joining, SiloStatus.Active, false)]
    [InlineData(SiloStatus.ShuttingDown, SiloStatus.Active, false)]
    [InlineData(SiloStatus.Dead, SiloStatus.Active, false)]
    public async Task LookUp_OfAnUnknownLock_GuessesOnlyOnAnActiveSiloWhileNoGrainsMigrate(
        SiloStatus self, SiloStatus other, bool guesses)
    {
        await using var cache = NewCache(self, other);

        Assert.Equal(guesses, cache.LookUp(Lock, out var address, out _));
        Assert.Equal(guesses ? Self : null, address?.SiloAddress);
        Assert.Empty(cache.KeyValues);
    }

    [Fact]
    public async Task LookUp_OfAnotherKindOfGrain_DoesNotGuess()
    {
        await using var cache = NewCache(SiloStatus.Active, SiloStatus.Active);

        Assert.False(cache.LookUp(GrainId.Create("lockindex", "orders/1"), out _, out _));
    }

    [Fact]
    public async Task LookUp_OfAKnownLock_ReturnsItsAddressUntilThatIsRemoved()
    {
        await using var cache = NewCache(SiloStatus.Active, SiloStatus.Active);
        var known = new GrainAddress { GrainId = Lock, SiloAddress = Other };
        cache.AddOrUpdate(known, version: 7);

        Assert.True(cache.LookUp(Lock, out var address, out var version));
        Assert.Equal((Other, 7), (address.SiloAddress, version));
        Assert.True(cache.Remove(known));
        Assert.True(cache.LookUp(Lock, out address, out _));
        Assert.Equal(Self, address.SiloAddress);
    }

    [Fact]
    public async Task LookUp_AfterTwoGuessesOfAnotherSilo_MissesUntilTheDirectoryHasAnswered()
    {
        await using var cache = NewCache(SiloStatus.Active, SiloStatus.Active, guess: Other);

        Assert.Equal((Other, Other, null, null), (LookUp(), LookUp(), LookUp(), LookUp()));
        cache.AddOrUpdate(new GrainAddress { GrainId = Lock, SiloAddress = Self }, version: 0);
        Assert.Equal((Self, Self, Self), (LookUp(), LookUp(), LookUp()));

        SiloAddress? LookUp() => cache.LookUp(Lock, out var address, out _) ? address.SiloAddress : null;
    }

    private static GuessingDirectoryCache NewCache(SiloStatus self, SiloStatus other, SiloAddress? guess = null)
    {
        var members = ImmutableDictionary<SiloAddress, ClusterMember>.Empty
            .Add(Self, new ClusterMember(Self, self, "self"))
            .Add(Other, new ClusterMember(Other, other, "other"));
        using var services = new ServiceCollection().BuildServiceProvider();
        return new GuessingDirectoryCache(
            GrainDirectoryCacheFactory.CreateGrainDirectoryCache(services, new GrainDirectoryOptions()),
            () => new ClusterMembershipSnapshot(members, new MembershipVersion(3)),
            Self,
            (_, _) => guess ?? Self);
    }
}

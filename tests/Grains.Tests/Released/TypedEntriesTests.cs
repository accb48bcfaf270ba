using System.Collections.Immutable;
using LockActors.Contracts;
using LockActors.TestKit;
using Microsoft.Extensions.DependencyInjection;
using Orleans.Metadata;

namespace LockActors.Grains.Tests;

/// <summary>Releases 3b28013e and 64e20ad1 send and read the ids and flags in the request context as typed values.
/// </summary>
public sealed class TypedEntriesTests(OneSilo silo) : IClassFixture<OneSilo>
{
    private static readonly Guid Id = Some.Request(1).Value;

    [Theory]
    [InlineData(typeof(string), typeof(string), typeof(string))]
    [InlineData(typeof(Guid), typeof(Guid), typeof(bool), ClusterFeatures.TextEntries)]
    [InlineData(typeof(string), typeof(Guid), typeof(bool), ClusterFeatures.TextEntries, ClusterFeatures.StoredHolds)]
    public void Values_BesideASiloThatLacksFeatures_HaveATypeThatItReads(
        Type hold, Type id, Type flag, params string[] lacks)
    {
        var cluster = BesideSiloWithout(lacks);

        Assert.IsType(hold, EntryValues.OfConfirmedHold(Id, cluster));
        Assert.IsType(id, EntryValues.Of(Id, cluster));
        Assert.IsType(flag, EntryValues.TrueFor(cluster));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Entries_OfEitherType_AreRead(bool isText)
    {
        object id = isText ? $"{Id}" : Id;
        RequestContext.Set("lockactors.confirm", id);
        RequestContext.Set("lockactors.let-expire", id);
        RequestContext.Set("lockactors.served-elsewhere", id);
        RequestContext.Set("lockactors.timed-out", id);
        RequestContext.Set("lockactors.store-findings", isText ? "True" : true);

        Assert.Equal(Id, ConfirmEncoding.Hold?.Value);
        Assert.True(LetExpireEncoding.TryRead(TimeSpan.Zero, out var hold) && hold?.Value == Id);
        Assert.True(ServedElsewhereEncoding.IsMarked(Id));
        Assert.Equal(CancelReason.Timeout, TimedOutCancelEncoding.ReasonOf(Id));
        Assert.True(StoreCheckEncoding.IsCurrent);
    }

    private ClusterFeatures BesideSiloWithout(string[] properties)
    {
        var today = silo.Services.GetRequiredService<IClusterManifestProvider>().LocalGrainManifest;
        var locks = new GrainProperties(today.Grains[LockGrainTypes.LockType].Properties.RemoveRange(properties));
        var other = new GrainManifest(today.Grains.SetItem(LockGrainTypes.LockType, locks), today.Interfaces);
        return ClusterFeatures.Of(new(
            new MajorMinorVersion(1, 0),
            ImmutableDictionary<SiloAddress, GrainManifest>.Empty
                .Add(SiloAddress.FromParsableString("127.0.0.1:1@1"), today)
                .Add(SiloAddress.FromParsableString("127.0.0.1:2@1"), other)));
    }
}

using System.Collections.Immutable;
using LockActors.Actors;
using Microsoft.Extensions.Options;
using NSubstitute;
using Orleans.Configuration;

namespace LockActors.Grains.Tests;

/// <summary>What the lock grains of a silo share, without a silo.</summary>
internal static class SiloServices
{
    /// <param name="runtime">What the grains ask of the runtime.</param>
    /// <param name="time">The clocks.</param>
    /// <param name="store">Where leases are kept. Default: in memory.</param>
    /// <param name="services">The optional services of the silo. Default: none.</param>
    /// <param name="peers">The other silos. Default: one if <paramref name="hasPeer"/> is set.</param>
    public static LockGrainServices Create(
        IGrainRuntime runtime,
        TimeProvider time,
        ILeaseStore? store = null,
        IServiceProvider? services = null,
        bool hasPeer = false,
        ClusterMember[]? peers = null)
    {
        var options = new LockGrainOptions { Limits = LockLimits.Default with { MaxTtl = TimeSpan.FromDays(1) } };
        options.Store = store ?? options.Store;
        var membership = Substitute.For<IClusterMembershipService>();
        peers ??= hasPeer ? [new(SiloAddress.Zero, SiloStatus.Active, "peer")] : [];
        membership.CurrentSnapshot.Returns(
            new ClusterMembershipSnapshot(peers.ToImmutableDictionary(static peer => peer.SiloAddress), new(1)));
        var silo = Substitute.For<ILocalSiloDetails>();
        silo.SiloAddress.Returns(SiloAddress.FromParsableString("127.0.0.1:1@1"));
        return new LockGrainServices(
            Options.Create(options),
            Options.Create(new ClusterOptions()),
            runtime,
            membership,
            silo,
            services ?? Substitute.For<IServiceProvider>(),
            time);
    }
}

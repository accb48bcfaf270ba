namespace LockActors.Grains.Tests.RoundTrips;

/// <summary>The round-trip tests share their hosts and a clock, so they run one at a time.</summary>
[CollectionDefinition(nameof(RoundTripCollection))]
public sealed class RoundTripCollection : ICollectionFixture<RoundTripHosts>;

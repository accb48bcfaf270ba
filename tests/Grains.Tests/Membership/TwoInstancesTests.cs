using LockActors.Actors;
using LockActors.TestKit;
using Microsoft.Extensions.Logging.Abstractions;

namespace LockActors.Grains.Tests;

/// <summary>Two lock services on one grain storage.</summary>
public sealed class TwoInstancesTests : TwoInstancesSuite
{
    private readonly RowStorage _rows = new();

    protected override ILeaseStore OpenStore() => new GrainStorageLeaseStore(
        _rows, "test", new GrainStorageOptions(), new SimClock(), NullLogger.Instance, static () => false);
}

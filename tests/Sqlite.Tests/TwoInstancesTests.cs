using LockActors.Actors;
using LockActors.TestKit;

namespace LockActors.Sqlite.Tests;

/// <summary>Two lock services on one file.</summary>
public sealed class TwoInstancesTests : TwoInstancesSuite
{
    private readonly OpenedStores _stores = new();

    public override async Task DisposeAsync()
    {
        await base.DisposeAsync();
        await _stores.DisposeAsync();
    }

    protected override ILeaseStore OpenStore() => _stores.Open();
}

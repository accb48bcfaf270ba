using LockActors.Actors;
using LockActors.TestKit;

namespace LockActors.Sqlite.Tests;

/// <summary>Two lock services on one file.</summary>
public sealed class TwoInstancesTests : TwoInstancesSuite
{
    private readonly TempFolder _folder = new();
    private readonly List<FileLeaseStore> _stores = [];

    public override async Task DisposeAsync()
    {
        await base.DisposeAsync();
        await Task.WhenAll(_stores.Select(static store => store.DisposeAsync().AsTask()));
        await _folder.DisposeAsync();
    }

    protected override ILeaseStore OpenStore()
    {
        _stores.Add(new(_folder.PathOf("locks.db"), TimeProvider.System, TimeSpan.FromMinutes(1)));
        return _stores[^1];
    }
}

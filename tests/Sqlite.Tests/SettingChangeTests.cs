using LockActors.Actors;
using LockActors.TestKit;

namespace LockActors.Sqlite.Tests;

/// <summary>Settings change under held locks on one file.</summary>
public sealed class SettingChangeTests : SettingChangeSuite
{
    private readonly OpenedStores _stores = new();

    public override async Task DisposeAsync()
    {
        await base.DisposeAsync();
        await _stores.DisposeAsync();
    }

    protected override ILeaseStore OpenStore() => _stores.Open();
}

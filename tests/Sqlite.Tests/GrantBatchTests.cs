using LockActors.Actors;
using LockActors.TestKit.Batches;

namespace LockActors.Sqlite.Tests;

public sealed class GrantBatchTests : GrantBatchSuite, IAsyncLifetime
{
    private readonly OpenedStores _stores = new();

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync() => await _stores.DisposeAsync();

    protected override Task<ILeaseStore> OpenAsync() => Task.FromResult<ILeaseStore>(_stores.Open());
}

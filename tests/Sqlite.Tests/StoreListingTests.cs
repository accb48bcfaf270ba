using LockActors.Actors;
using LockActors.TestKit;

namespace LockActors.Sqlite.Tests;

/// <summary>Lists of the locks in a lease file.</summary>
public sealed class StoreListingTests : StoreListingSuite
{
    private readonly OpenedStores _stores = new();

    public override async Task DisposeAsync()
    {
        await base.DisposeAsync();
        await _stores.DisposeAsync();
    }

    [Fact]
    public async Task Scan_OfMoreRowsThanOneTransactionReads_FindsEveryHeldLock()
    {
        var store = _stores.Open();
        await using var service = new LocalLockService(new() { Store = store });
        string[] keys = [.. Enumerable.Range(0, 2100).Select(static number => $"k{number:D4}")];
        var ttl = TimeSpan.FromMinutes(5);
        await Task.WhenAll(keys.Select(key =>
            service.AcquireAsync(key, new LockRequest { Id = RequestId.New(), Ttl = ttl }).AsTask()));

        var scan = await store.Listing.ScanAsync("k2");

        Assert.Equal(keys[2000..], scan.Keys.Order(StringComparer.Ordinal));
    }

    protected override ILeaseStore OpenStore() => _stores.Open();
}

using LockActors.TestKit;

namespace LockActors.Sqlite.Tests;

/// <summary>Stores on one temporary lease file, as several processes would open it.</summary>
internal sealed class OpenedStores : IAsyncDisposable
{
    private readonly TempFolder _folder = new();
    private readonly List<FileLeaseStore> _stores = [];

    public FileLeaseStore Open()
    {
        _stores.Add(new(_folder.PathOf("locks.db"), TimeProvider.System, TimeSpan.FromMinutes(1)));
        return _stores[^1];
    }

    public async ValueTask DisposeAsync()
    {
        await Task.WhenAll(_stores.Select(static store => store.DisposeAsync().AsTask()));
        await _folder.DisposeAsync();
    }
}

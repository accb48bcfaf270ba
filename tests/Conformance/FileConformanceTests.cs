using LockActors.Sqlite;
using LockActors.TestKit;

namespace LockActors.Conformance;

/// <summary>The cases of stores on a file.</summary>
public sealed class FileConformanceTests : StoreConformanceSuite
{
    /// <summary>Two processes could each have a reader that waits for the other one to go.</summary>
    private protected override bool HasUpgrades => false;

    /// <inheritdoc/>
    protected override Task<ServiceUnderTest> StartAsync()
    {
        var folder = new TempFolder();
        var store = new FileLeaseStore(folder.PathOf("locks.db"), TimeProvider.System, TimeSpan.FromMinutes(1));
        return Task.FromResult<ServiceUnderTest>(new StoreSubject(store, folder));
    }
}

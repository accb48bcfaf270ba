using LockActors.TestKit;

namespace LockActors.Sqlite.Tests;

/// <summary>The log through which the processes of a lease file recall cached leases.</summary>
public sealed class RecallTableTests : FileTestBase
{
    [Fact]
    public void Read_ReturnsOnlyNewRecallsOfItsAddress()
    {
        using var sender = new LeaseFile(Path, Clock);
        using var receiver = new LeaseFile(Path, Clock);
        Add(sender, 7, "first");
        Add(sender, 8, "elsewhere");
        Assert.Equal(["first"], receiver.Recalls.ReadNew(7));

        Add(sender, 7, "second", "second");

        Assert.Equal(["second"], receiver.Recalls.ReadNew(7));
        Assert.Empty(receiver.Recalls.ReadNew(7));
    }

    [Fact]
    public void Add_ToAFullTable_DropsTheOldestRecalls()
    {
        using var file = new LeaseFile(Path, Clock);
        string[] keys = [.. Enumerable.Range(0, RecallTable.MaxRows + 5).Select(static number => $"k{number}")];

        Add(file, 7, keys);

        Assert.Equal(keys[5..].ToHashSet(), file.Recalls.ReadNew(7));
    }

    [Fact]
    public void File_OfRelease010_GetsTheTable()
    {
        File.Copy(StoredData.PathOf("64e20ad1", "locks.db"), Path);
        using var file = new LeaseFile(Path, Clock);

        Add(file, 7, "scope");

        Assert.Equal(["scope"], file.Recalls.ReadNew(7));
        Assert.Equal(1L, Sql("PRAGMA user_version"));
    }

    [Fact]
    public void Poll_WhenNoLeaseCanBeCachedAnyMore_Stops()
    {
        using var file = new LeaseFile(Path, Clock);
        var poller = new FileWatchPoller(Guid.NewGuid());
        poller.Recalls.Listen(Minute);
        var end = Minute + CachedLease.Longest;

        Assert.NotEqual(Timeout.InfiniteTimeSpan, poller.Poll(file, end - TimeSpan.FromTicks(1), Minute));
        Assert.Equal(Timeout.InfiniteTimeSpan, poller.Poll(file, end, Minute));
    }

    private static void Add(LeaseFile file, ushort address, params string[] keys)
    {
        Assert.True(file.TryBegin(flushes: false));
        Array.ForEach(keys, key => file.Recalls.Add(address, key));
        file.Commit();
    }
}

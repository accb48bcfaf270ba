using LockActors.TestKit;

namespace LockActors.Sqlite.Tests;

/// <summary>Transactions that must wait, fail or come too late.</summary>
public sealed class TransactionTests : FileTestBase
{
    [Fact]
    public async Task Change_WhileAnotherProgramWrites_WaitsForItsCommit()
    {
        await using var store = new FileLeaseStore(Path, Clock, Minute);
        using var other = Connect();
        using var transaction = other.BeginTransaction();
        Assert.True(store.File.FlushesCommits);

        // A check needs no flush, which the store records when it first tries to begin.
        var check = store.CheckAsync("spare").AsTask();
        await Poll.UntilAsync(() => !store.File.FlushesCommits, "the first attempt", Minute);
        transaction.Commit();

        Assert.Null(await check.Soon());
    }

    [Fact]
    public void Transaction_ThatCouldNotBegin_BlocksNoOtherProcess()
    {
        using var first = new LeaseFile(Path, Clock);
        using var second = new LeaseFile(Path, Clock);
        using (var other = Connect())
        using (other.BeginTransaction())
        {
            Assert.False(first.TryBegin(flushes: false));
        }

        Assert.True(second.TryBegin(flushes: false));
        second.Commit();
    }

    [Fact]
    public void Transaction_ThatIsRolledBack_BlocksNoOtherProcess()
    {
        using var first = new LeaseFile(Path, Clock);
        using var second = new LeaseFile(Path, Clock);
        Assert.True(first.TryBegin(flushes: false));

        first.RollBack();

        Assert.True(second.TryBegin(flushes: false));
        second.Commit();
    }

    [Fact]
    public async Task Change_WhileTheDiskHangs_FailsAfterTheTimeout()
    {
        var writer = new FileWriter(new(Path, Clock), new(Guid.NewGuid()), Clock, TimeSpan.FromMilliseconds(50));
        var disk = new TaskCompletionSource();
        try
        {
            var failure = await writer.ReadAsync((_, _) => disk.Task.Wait()).Soon();

            Assert.StartsWith(Path, failure, StringComparison.Ordinal);
        }
        finally
        {
            disk.SetResult();
            await writer.CloseAsync();
        }
    }

    [Fact]
    public async Task Load_AfterTheFileIsClosed_FailsWithThatCause()
    {
        var store = new FileLeaseStore(Path, Clock, Minute);
        await store.DisposeAsync();

        var state = await store.LoadAsync("a").Soon();

        Assert.False(state.IsKnown);
        Assert.EndsWith("the file is closed", state.Cause, StringComparison.Ordinal);
    }
}

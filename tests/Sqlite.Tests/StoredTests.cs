using LockActors.TestKit;

namespace LockActors.Sqlite.Tests;

/// <summary>Files of the first format, written at the moment at which the clock of a test begins.</summary>
public sealed class StoredTests : FileTestBase
{
    private const long Fence = 4_000_000_000_000_000;

    [Theory]
    [InlineData(LockMode.Exclusive, 0)]
    [InlineData(LockMode.Shared, 0)]
    [InlineData(LockMode.Semaphore, 2)]
    public async Task Lease_IsHeldUntilItsTimeIsOver(LockMode mode, int permits)
    {
        File.Copy(StoredData.PathOf("file-1", "locks.db"), Path);

        var holder = (await Process().GetAsync($"{mode}")).Holder!;

        Assert.Equal(("ann", Fence + 1, mode, permits), (holder.Name, holder.Token.Value, holder.Mode, holder.Permits));
        Clock.Advance(29);
        Assert.Equal(LockOutcome.Busy, (await AskAsync(Process(), key: $"{mode}")).Outcome);
        Clock.Advance(1);
        Assert.Equal(Fence + 2, (await AskAsync(Process(), key: $"{mode}")).Grant!.Token.Value);
        Assert.Equal(Fence + 2, (await AskAsync(Process(), key: "free")).Grant!.Token.Value);
    }

    [Fact]
    public async Task File_OfRelease06_KeepsItsLeasesItsTokensAndItsAge()
    {
        File.Copy(StoredData.PathOf("45953fe1", "locks.db"), Path);

        // The machine that wrote the file must read it as every other one does.
        Sql("UPDATE boot SET id = 'another' || id");
        Clock.Advance(10);
        var process = Process();

        foreach (var mode in new[] { LockMode.Exclusive, LockMode.Shared, LockMode.Semaphore })
        {
            var holder = (await process.GetAsync($"{mode}")).Holder!;
            Assert.Equal(("ann", Fence + 1, mode), (holder.Name, holder.Token.Value, holder.Mode));
        }

        Assert.Equal(Fence + 2, (await AskAsync(process, key: "free")).Grant!.Token.Value);
        Assert.Equal(TimeSpan.FromSeconds(10), await ((ILeaseDurabilityInfo)process).ReadStoreAgeAsync(default));
    }
}

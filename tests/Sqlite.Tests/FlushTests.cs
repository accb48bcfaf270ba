using LockActors.Engine;
using LockActors.TestKit;

namespace LockActors.Sqlite.Tests;

/// <summary>A change that a holder relies on is flushed to disk before it is answered.</summary>
public sealed class FlushTests : FileTestBase
{
    [Theory]
    [InlineData(false, false, false)]
    [InlineData(false, true, true)]
    [InlineData(true, false, true)]
    public async Task Transaction_IsFlushed_IfAnyOfItsChangesNeedsIt(bool first, bool second, bool isFlushed)
    {
        var file = new LeaseFile(Path, Clock);
        var writer = new FileWriter(file, new FileWatchPoller(Guid.NewGuid()), Clock, Minute);
        var busy = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        using var gate = new ManualResetEventSlim();
        var blocking = writer.ReadAsync((_, _) =>
        {
            busy.SetResult();
            gate.Wait();
        }).AsTask();
        await busy.Task.Soon();
        var seen = new List<bool>();

        var changes = Task.WhenAll(blocking, ChangeAsync("a", first), ChangeAsync("b", second));
        gate.Set();

        Assert.All(await changes.Soon(), Assert.Null);
        await writer.CloseAsync();
        Assert.Equal([isFlushed, isFlushed], seen);

        Task<string?> ChangeAsync(LockKey key, bool flushes) =>
            writer.ChangeAsync(key, flushes, (_, _) => seen.Add(file.FlushesCommits)).AsTask();
    }

    [Fact]
    public async Task Store_FlushesGrantsAndRenewals_ButNoRemoval()
    {
        await using var store = new FileLeaseStore(Path, Clock, Minute);
        var lease = new StoreEffect
        {
            Lease = Some.Lease(1),
            Request = Some.Request(1),
            Token = new FencingToken(1),
            TokenBlock = 1,
            Ttl = Minute,
        };

        await store.RemoveAsync("other", lease with { Verb = StoreVerb.Remove });
        Assert.False(store.File.FlushesCommits);
        await store.PlaceAsync("a", lease with { Verb = StoreVerb.Place });
        Assert.True(store.File.FlushesCommits);
        await store.RemoveAsync("other", lease with { Verb = StoreVerb.Remove });
        Assert.False(store.File.FlushesCommits);
        await store.ExtendAsync("a", lease with { Verb = StoreVerb.Extend });
        Assert.True(store.File.FlushesCommits);
    }
}

using LockActors.Client;
using LockActors.TestKit;

namespace LockActors.Conformance;

public abstract partial class ConformanceSuite
{
    [SkippableFact]
    public async Task Deadlock_EndsOneWait_AndTheOtherGoesOn()
    {
        using var ann = NewClient(Detecting("ann"));
        using var bob = NewClient(Detecting("bob"));
        var (first, second) = (NewKey(), NewKey());
        var (annHolds, bobHolds) = (new TaskCompletionSource(), new TaskCompletionSource());

        var both = Task.WhenAll(
            TakeTwoAsync(ann, first, second, annHolds, bobHolds.Task),
            TakeTwoAsync(bob, second, first, bobHolds, annHolds.Task));
        await PassUntilAsync(both);

        var error = Assert.Single(await both, static error => error is not null)!;
        var other = error.Key == second ? "bob" : "ann";
        Assert.Equal(new DeadlockLink(error.Key, other), error.Cycle[0]);
        Assert.Equal(2, error.Cycle.Count);
        Assert.Contains($"'{other}' holds '{error.Key}' and waits for", error.Message, StringComparison.Ordinal);
    }

    /// <summary>The other one still waits for its own read lock, until it releases that.</summary>
    [SkippableFact]
    public async Task Deadlock_OfTwoReadersThatWantToWrite_EndsOneWait()
    {
        Skip.IfNot(HasReaders);
        using var client = NewClient(Detecting("ann"));
        var key = NewKey();
        var bothRead = new TaskCompletionSource();
        async Task<ILockHandle> WriteAsync()
        {
            await bothRead.Task;
            return await client.AcquireAsync(key);
        }

        async Task<(ILockHandle Reads, Task<ILockHandle> Writes)> BeginAsync() =>
            (await client.AcquireAsync(key, new() { Mode = LockMode.Shared }), WriteAsync());
        var (one, other) = (await BeginAsync(), await BeginAsync());

        bothRead.SetResult();
        await PassUntilAsync(Task.WhenAny(one.Writes, other.Writes));

        var (told, waits) = one.Writes.IsCompleted ? (one, other) : (other, one);
        var error = await Assert.ThrowsAsync<LockDeadlockException>(() => told.Writes);
        Assert.Equal([key, key], error.Cycle.Select(static link => link.Key));
        await told.Reads.ReleaseAsync();
        await waits.Reads.ReleaseAsync();
        await PassUntilAsync(waits.Writes);
        await using var writer = await waits.Writes;
    }

    private static AcquireOptions Detecting(HolderName holder) =>
        new() { Holder = holder, Wait = LongWait, DetectDeadlocks = true };

    private Task PassUntilAsync(Task end) => Poll.UntilAsync(
        async () =>
        {
            await Subject.PassAsync(TimeSpan.FromMilliseconds(50));
            return end.IsCompleted;
        },
        "a wait to end",
        Soon);

    /// <summary>What one caller does: each call is a flow of its own.</summary>
    /// <returns>The deadlock that it was told of; null when it got both.</returns>
    private static async Task<LockDeadlockException?> TakeTwoAsync(
        LockClient client, LockKey first, LockKey second, TaskCompletionSource holds, Task otherHolds)
    {
        await using var one = await client.AcquireAsync(first);
        holds.SetResult();
        await otherHolds;
        try
        {
            await using var two = await client.AcquireAsync(second);
            return null;
        }
        catch (LockDeadlockException error)
        {
            return error;
        }
    }
}

using LockActors.Actors;
using LockActors.Engine;
using LockActors.TestKit;

namespace LockActors.Sqlite.Tests;

/// <summary>A process that waits for many keys polls each of them. Other calls must not queue behind the
/// polls.</summary>
public sealed class WaitingKeysTests : FileTestBase
{
    private const int Keys = 600;
    private const int BatchSize = 128;

    [Fact]
    public async Task Place_OfAFreeKey_IsWrittenBeforeMostPollsOfWaitedKeys()
    {
        await using var store = new FileLeaseStore(Path, Clock, Minute);
        await Task.WhenAll(Enumerable.Range(0, Keys).Select(key => store.PlaceAsync($"{key}", Placing(key)).AsTask()));
        Sql("CREATE TABLE writes (key TEXT); "
            + "CREATE TRIGGER log AFTER INSERT ON locks BEGIN INSERT INTO writes VALUES (new.key); END");
        using var blocker = Connect();
        using var transaction = blocker.BeginTransaction();
        var calls = new List<Task<StoreReply>>();
        for (var key = 0; key < Keys; key++)
        {
            store.WatchOutside($"{key}", static () => { });
            var poll = Placing(key) with { Verb = StoreVerb.Extend, Ttl = TimeSpan.Zero, WaitedFor = Minute };
            calls.Add(store.ExtendAsync($"{key}", poll).AsTask());
        }

        calls.Add(store.PlaceAsync("free", Placing(Keys)).AsTask());
        transaction.Rollback();

        Assert.All(await Task.WhenAll(calls), static reply => Assert.Equal(StoreOutcome.Done, reply.Outcome));
        Assert.Equal(Keys + 1L, Sql("SELECT count(*) FROM writes"));
        Assert.InRange((long)Sql("SELECT rowid FROM writes WHERE key = 'free'")!, 1, BatchSize + 1);
    }

    [Fact]
    public async Task Watches_AfterACommit_ReadEveryRowOnceInSlices()
    {
        await using var other = new FileLeaseStore(Path, Clock, Minute);
        using var file = new LeaseFile(Path, Clock);
        var watches = new FileWatchPoller(Guid.NewGuid());
        for (var key = 0; key < Keys; key++)
        {
            watches.Begin($"{key}", static () => { }, static () => { });
        }

        await other.PlaceAsync("other", Placing(0));
        var rowsRead = new List<long>();
        for (var second = 1; second <= 10; second++)
        {
            var before = file.RowsRead;
            watches.Poll(file, Clock.Now, TimeSpan.FromSeconds(second));
            rowsRead.Add(file.RowsRead - before);
        }

        Assert.Equal(BatchSize, rowsRead.Max());
        Assert.Equal(Keys, rowsRead.Sum());
    }

    [Fact]
    public async Task Watch_ThatSeesItsLockReleased_SkipsTheQueueOfPolls()
    {
        var polls = new PollThrottle(Clock);
        var answer = new TaskCompletionSource<StoreReply>();
        var watches = Enumerable.Range(0, BatchSize + 2)
            .Select(_ => new FileWatch(polls, static () => { }, static _ => { }) { Commits = 0 }).ToArray();
        var calls = watches.Select(watch => watch.Polls.RunAsync(Placing(0), Clock, _ =>
            watch == watches[^1] ? new(StoreReply.Done) : new(answer.Task)).AsTask()).ToArray();

        watches[^1].Update(FileWatch.Free, Clock.Now);

        Assert.Equal(StoreOutcome.Done, (await calls[^1].Soon()).Outcome);
    }

    [Fact]
    public async Task Watch_OfALockThatDoesNotChange_PollsBeforeItsQueueEntryExpires()
    {
        var polls = 0;
        using var watch = new FileWatch(new(Clock), () => Interlocked.Increment(ref polls), static _ => { })
        {
            Commits = 0,
        };

        watch.Update(signature: null, Clock.Now);
        watch.Update(signature: null, Clock.Now + StoreWaitQueue.MaxPollInterval);

        await Poll.UntilAsync(() => Volatile.Read(ref polls) == 2, "a poll in each interval", Minute);
    }

    private static StoreEffect Placing(int number) => new()
    {
        Verb = StoreVerb.Place,
        Lease = Some.Lease(number + 1),
        Request = Some.Request(number + 1),
        Token = new FencingToken(FencingToken.Highest - 1),
        TokenBlock = 1,
        Ttl = Minute,
    };
}

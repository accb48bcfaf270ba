using System.Buffers;
using System.Text;
using LockActors.Engine;
using LockActors.TestKit;
using Microsoft.Extensions.DependencyInjection;
using Orleans.Serialization;

namespace LockActors.Grains.Tests;

/// <summary>What silos of the second release wrote is read by those of this one.</summary>
public sealed class StoredTests
{
    private static readonly Moment Now = new(TimeSpan.FromHours(1), 1);

    private readonly LockMachine _machine = new(LockLimits.Default, awaitsRestore: true);
    private long _calls;

    [Fact]
    public void Key_OfAnEarlierRelease_KeepsItsHoldsItsQueueAndItsTokens()
    {
        var bytes = Encoding.UTF8.GetBytes(StoredData.Read("58d0167", "moved-key.json"));
        var lease = LeaseId.FromBits(new Guid("c56e384a-4cbf-4b6a-a483-914bc0788265"));
        var first = new RequestId(new Guid("92007e9f-07c9-4b42-9d8e-26d253642b56"));
        var second = new RequestId(new Guid("f3dbbcf0-97bd-4db1-b9be-f42ca06f9d15"));
        var waiter = new RequestId(new Guid("de373d30-5f4b-4672-987b-8e60dde01d4f"));
        var cancelled = new RequestId(new Guid("77d64b0c-650d-47c3-a950-92dc8303e858"));

        var left = LegacyMigrationStateReader.Read(new ReadOnlySequence<byte>(bytes), []);
        Follow(_machine.TakeOver(left, Now));
        foreach (var request in left.Waiting)
        {
            Follow(_machine.Acquire(default, request, LeaseId.New(), Now));
        }

        Follow(_machine.Restore(left.Lease, left.Fence, Now.Monotonic, Now));

        Assert.Equal(AnswerKind.Busy, Acquire(RequestId.New()).Kind);
        Assert.Equal(AnswerKind.Ended, Acquire(cancelled).Kind);
        var holder = _machine.Snapshot(Some.Key, Now.Monotonic, withWaiters: true).Holder!;
        Assert.Equal(("worker-1", 4_000_000_000_000_001, 2), (holder.Name, holder.Token.Value, holder.HoldCount));
        Assert.Equal(
            AnswerKind.Renewed,
            Assert.Single(Follow(_machine.Renew(NextCall(), lease, TimeSpan.FromMinutes(10), Now))).Kind);
        Assert.Equal(1, Assert.Single(Follow(_machine.Release(NextCall(), lease, second, Now))).HoldsLeft);
        var answers = Follow(_machine.Release(NextCall(), lease, first, Now));
        var granted = Assert.Single(answers, static answer => answer.Kind == AnswerKind.Granted);
        Assert.Equal((waiter, 4_000_000_000_000_004), (granted.Request, granted.Token.Value));
    }

    /// <summary>An application's grain storage may write by Orleans' own serializer instead of JSON.</summary>
    [Fact]
    public void Row_OfAnEarlierRelease_IsReadByOrleansOwnSerializer()
    {
        using var services = new ServiceCollection()
            .AddSerializer(static serializer => serializer.AddAssembly(typeof(LeaseRow).Assembly))
            .BuildServiceProvider();
        var bytes = Convert.FromHexString(StoredData.Read("58d0167", "row.hex").Trim());

        var row = services.GetRequiredService<Serializer>().Deserialize<LeaseRow>(bytes)!;

        Assert.Equal(new Guid("3cdac543-3d01-6a55-3e0c-4f00ab8fc12e"), row.Lease);
        Assert.Equal(
            (4_000_000_000_000_001, 3, 600_000, 4_000_000_000_000_003),
            (row.Token, row.TokenBlock, row.TtlMs, row.Fence));
        Assert.Equal(("worker 1|ü", true), (row.Holder, row.IsReentered));
        Assert.Equal(new Guid("9c77c09a-119a-72af-df61-fd964ead58b4"), row.Scope);
        Assert.Equal(new Guid("5ceb0c67-cd85-ecee-bf2b-02a4990961a8"), row.Request);
    }

    private Answer Acquire(RequestId request) => Assert.Single(Follow(
        _machine.Acquire(NextCall(), new LockRequest { Id = request }, Some.Lease(1), Now)));

    private CallId NextCall() => new(++_calls);

    /// <summary>Makes every change of the lease store at once.</summary>
    private List<Answer> Follow(Decision decision)
    {
        List<Answer> answers = [.. decision.Answers];
        while (decision.Effect.Verb != StoreVerb.None)
        {
            decision = _machine.StoreDone(Now);
            answers.AddRange(decision.Answers);
        }

        return answers;
    }
}

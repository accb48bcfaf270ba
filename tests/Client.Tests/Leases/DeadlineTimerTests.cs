using LockActors.TestKit;

namespace LockActors.Client.Tests;

public sealed class DeadlineTimerTests
{
    [Fact]
    public void Reach_ThatThrows_IsReportedAndCostsNoOtherDeadline()
    {
        var clock = new SimClock();
        var reached = new List<string>();
        var failures = new List<Exception>();
        using var deadlines = new DeadlineTimer<Owner>(
            clock,
            (owner, _) =>
            {
                reached.Add(owner.Name);
                if (owner.Name == "bad")
                {
                    throw new InvalidOperationException(owner.Name);
                }
            },
            failures.Add,
            () => reached.Add("all"));
        deadlines.Set(new("bad"), clock.Now + TimeSpan.FromSeconds(1));
        deadlines.Set(new("good"), clock.Now + TimeSpan.FromSeconds(1));
        deadlines.Set(new("later"), clock.Now + TimeSpan.FromSeconds(2));

        clock.Advance(3);

        Assert.Equal(["bad", "good", "all", "later", "all"], reached);
        Assert.Equal("bad", Assert.Single(failures).Message);
    }

    [Fact]
    public void Report_ThatThrows_CostsNothingEither()
    {
        var clock = new SimClock();
        var reached = 0;
        using var deadlines = new DeadlineTimer<Owner>(
            clock,
            (_, _) =>
            {
                reached++;
                throw new InvalidOperationException("reach");
            },
            static _ => throw new IOException("the log's disk is full"),
            static () => throw new InvalidOperationException("all"));
        deadlines.Set(new("one"), clock.Now + TimeSpan.FromSeconds(1));
        deadlines.Set(new("two"), clock.Now + TimeSpan.FromSeconds(2));

        clock.Advance(3);

        Assert.Equal(2, reached);
    }

    [Fact]
    public async Task Set_ForAMomentThatIsOver_ReachesItAtOnce()
    {
        var clock = new SimClock();
        var reached = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        using var deadlines = new DeadlineTimer<Owner>(clock, (_, _) => reached.SetResult(), static _ => { });

        deadlines.Set(new("late"), clock.Now - TimeSpan.FromSeconds(1));

        await reached.Task.Soon();
    }

    [Fact]
    public void Set_AgainOrRemove_LeavesOneDeadlineForEachOwnerInOrder()
    {
        var clock = new SimClock();
        var reached = new List<string>();
        using var deadlines = new DeadlineTimer<Owner>(clock, (owner, _) => reached.Add(owner.Name), static _ => { });
        var owners = Enumerable.Range(0, 100).Select(number => new Owner($"{number:D2}")).ToArray();
        var random = new Random(7);
        var due = new Dictionary<string, int>();
        for (var i = 0; i < 2_000; i++)
        {
            var owner = owners[random.Next(owners.Length)];
            if (random.Next(3) == 0)
            {
                deadlines.Remove(owner);
                due.Remove(owner.Name);
            }
            else
            {
                due[owner.Name] = random.Next(1, 1_000_000);
                deadlines.Set(owner, clock.Now + TimeSpan.FromTicks(10 * due[owner.Name]));
            }

            Assert.Equal(due.Count, deadlines.Count);
        }

        clock.Advance(2);

        Assert.NotEmpty(due);
        Assert.Equal(due.OrderBy(entry => entry.Value).Select(entry => entry.Key), reached);
        Assert.Equal(0, deadlines.Count);
    }

    private sealed class Owner(string name) : IDeadlineOwner
    {
        public string Name => name;

        public int DeadlinePlace { get; set; }
    }
}

using LockActors.Cli.Commands;
using LockActors.Wire;

namespace LockActors.Cli.Tests;

/// <summary>lockctl show: a lock in words.</summary>
public sealed class ShowTests
{
    /// <summary>The next grant comes later than the end of the time to live, by what clocks may drift.</summary>
    [Theory]
    [InlineData(600, 602, "10m00s of 10m00s")]
    [InlineData(30, 30.2, "30.0s of 30.0s")]
    [InlineData(30, 12, "12.0s of 30.0s")]
    public void Describe_OfALeaseThatWasJustRenewed_HasNoMoreLeftThanItsWhole(double ttl, double left, string said)
    {
        var found = new LockSnapshot
        {
            Key = "k",
            State = LockState.Held,
            Holder = new HolderSnapshot
            {
                Token = new FencingToken(7),
                Ttl = TimeSpan.FromSeconds(ttl),
                ExpiresIn = TimeSpan.FromSeconds(left),
            },
        };

        Assert.Contains($"time left  {said}\n", ShowCommand.Describe(found), StringComparison.Ordinal);
    }

    [Fact]
    public void Describe_OfAHolderInASilo_NamesThatSilo()
    {
        HolderSnapshot holder = new() { Token = new(7), Silo = "S10.0.0.2:11111:1" };

        var said = ShowCommand.Describe(new() { Key = "k", State = LockState.Held, Holder = holder });

        Assert.Matches("on silo +S10.0.0.2:11111:1\n", said);
    }

    [Fact]
    public void Describe_OfASharedLock_NamesAllHolders()
    {
        HolderSnapshot Reader(string name, int seconds) => new()
        {
            Name = name,
            Token = new FencingToken(7),
            Mode = LockMode.Shared,
            Ttl = TimeSpan.FromSeconds(30),
            HeldFor = TimeSpan.FromSeconds(seconds),
            ExpiresIn = TimeSpan.FromSeconds(20),
        };
        var (one, two) = (Reader("one", 60), Reader("two", 5) with { Mode = LockMode.Upgradeable });
        var found = new LockSnapshot
        {
            Key = "k",
            State = LockState.Held,
            Holder = one,
            Holders = [one, two],
            HolderCount = 2,
        };

        var said = ShowCommand.Describe(LockItem.Of(found).ToSnapshot());

        Assert.Contains("holder     one\nmode       shared\n", said, StringComparison.Ordinal);
        Assert.Contains(
            "shared by  2 holders\n           two, upgradeable, since 5.0s\n", said, StringComparison.Ordinal);
    }

    [Fact]
    public void Describe_OfAQueue_NamesTheModesThatAreNotExclusive()
    {
        WaiterSnapshot Waiter(int position, LockMode mode, int permits = 0) => new()
        {
            Position = position,
            Name = $"w{position}",
            Mode = mode,
            Permits = permits,
            WaitedFor = TimeSpan.FromSeconds(5),
        };
        var found = new LockSnapshot
        {
            Key = "k",
            State = LockState.Paused,
            WaiterCount = 4,
            Waiters =
            [
                Waiter(1, LockMode.Exclusive), Waiter(2, LockMode.Shared),
                Waiter(3, LockMode.Semaphore, permits: 1), Waiter(4, LockMode.Semaphore, permits: 2),
            ],
        };

        Assert.EndsWith(
            """
            waiting  4
              1.     w1, since 5.0s
              2.     w2, shared, since 5.0s
              3.     w3, 1 permit, since 5.0s
              4.     w4, 2 permits, since 5.0s
            """.ReplaceLineEndings("\n"),
            ShowCommand.Describe(LockItem.Of(found).ToSnapshot()),
            StringComparison.Ordinal);
    }

    [Fact]
    public void Describe_OfALockThatAPlainRedisClientHolds_TellsForHowLong_AndWhichSiloKeepsIt()
    {
        var found = new LockSnapshot
        {
            Key = "k",
            State = LockState.HeldOutside,
            HeldOutsideFor = TimeSpan.FromMinutes(119),
            Member = "S127.0.0.1:11111:1",
        };

        Assert.Equal(
            """
            key        k
            state      heldOutside
                       a client outside this service holds its key
            time left  1h59m
            kept by    S127.0.0.1:11111:1
            waiting    0
            """.ReplaceLineEndings("\n"),
            ShowCommand.Describe(LockItem.Of(found).ToSnapshot()));
    }
}

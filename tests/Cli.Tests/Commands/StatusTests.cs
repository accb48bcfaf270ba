using System.Text.Json;
using LockActors.Monitoring;
using LockActors.Wire;

namespace LockActors.Cli.Tests;

/// <summary>lockctl status: how a server is, in words.</summary>
public sealed class StatusTests
{
    [Fact]
    public async Task Status_OfAServer_TellsItsStateLocksAndSilos()
    {
        await using var server = await Server.StartAsync();
        await server.TakeAsync("k");

        var told = await Called.LockCtlAsync(server.Address, "status");
        var json = await Called.LockCtlAsync(server.Address, "status", "--json");

        Assert.Equal((0, ""), (told.Code, told.Error));
        Assert.Matches(
            @"^server +http://\S+\nstate +ready\nlocks +1 held, 0 waiting \(0 locks have waiters\)\n"
            + @"silos +\S+ is active, 1 held, 0 waiting\nstore +none: leases are in the memory of the silos\n$",
            told.Output);
        var item = JsonSerializer.Deserialize<JsonElement>(json.Output);
        Assert.True(item.GetProperty("ready").GetBoolean());
        Assert.Equal(1, item.GetProperty("held").GetInt32());
        Assert.Equal(1, item.GetProperty("cluster").GetProperty("members").GetArrayLength());
    }

    [Fact]
    public async Task Status_OfAServerThatDrains_SaysWhyItIsNotReady()
    {
        await using var server = await Server.StartAsync();
        server.Drain();

        var told = await Called.LockCtlAsync(server.Address, "status");

        Assert.Equal(ExitCodes.NoServer, told.Code);
        Assert.Contains("not ready: draining (it is stopping)", told.Output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Status_OfNoServer_SaysSo()
    {
        var told = await Called.LockCtlAsync("http://127.0.0.1:1", "status");

        Assert.Equal(ExitCodes.NoServer, told.Code);
        Assert.Matches(@"^server +http://127\.0\.0\.1:1\nstate +not reachable: Connection refused.*\n$", told.Output);
    }

    [Fact]
    public void Describe_OfOneContendedLock_CountsItAsOne()
    {
        var status = new ServerStatus
        {
            Server = "http://a",
            Overview = new OverviewAnswer { At = default, Held = 1, Waiting = 1, Contended = 1 },
        };

        Assert.Contains("1 held, 1 waiting (1 lock has waiters)", status.Describe(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Status_WithoutAKey_SaysThatItIsMissing()
    {
        var keys = Path.GetTempFileName();
        await File.WriteAllTextAsync(keys, (await Called.LockCtlAsync(null, "key", "new")).Output.Split('\n')[1]);
        await using var server = await Server.StartAsync("--key-file", keys);

        var told = await Called.LockCtlAsync(server.Address, "status");

        File.Delete(keys);
        Assert.Equal(ExitCodes.NoServer, told.Code);
        Assert.Contains("ready", told.Output, StringComparison.Ordinal);
        Assert.Contains("unknown: the API key is missing (HTTP 401", told.Output, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("unknown")]
    [InlineData("none")]
    public void Describe_WhenNoSiloAnswers_DoesNotClaimThatLeasesAreInMemory(string store)
    {
        LockMember silent = new() { Address = "1", Name = "one", Status = "Active" };
        var status = new ServerStatus { Server = "http://a", Cluster = new() { Store = store, Members = [silent] } };

        Assert.EndsWith("store   unknown: no silo answered", status.Describe());
    }

    [Fact]
    public void Describe_OfAFile_NamesNoMasters()
    {
        StoreMaster file = new() { EndPoint = "/locks.db", Up = true, Votes = true };
        var status = new ServerStatus
        {
            Server = "http://a",
            IsReachable = true,
            Cluster = new LockCluster { Store = "file", Members = [], Masters = [file] },
        };

        Assert.EndsWith("store   file\n        /locks.db answers", status.Describe());
    }

    [Fact]
    public void Describe_OfASingleRedisInItsGracePeriod_SpeaksOfGrantsAndNotOfVotes()
    {
        StoreMaster master = new() { EndPoint = "r1", Up = true, VotesIn = TimeSpan.FromSeconds(3) };
        var status = new ServerStatus
        {
            Server = "http://a",
            Cluster = new LockCluster { Store = "redis", Members = [], Masters = [master] },
        };

        Assert.EndsWith("r1 answers, and grants no lock for about 3.0s: it may have lost leases", status.Describe());
    }

    [Fact]
    public void Describe_OfACluster_TellsSilosAndMastersInWords()
    {
        var status = new ServerStatus
        {
            Server = "http://a",
            IsReachable = true,
            Failing = ["locks", "store"],
            Reasons = new Dictionary<string, string> { ["store"] = "r5: OOM" },
            Overview = new OverviewAnswer
            {
                At = default,
                Held = 3,
                Waiting = 5,
                Contended = 2,
                Prefixes = ["team/"],
            },
            Cluster = new LockCluster
            {
                Store = "redlock",
                Members =
                [
                    new LockMember { Address = "1", Name = "one", Status = "Active", Answered = true, Held = 3 },
                    new LockMember { Address = "2", Name = "two", Status = "Dead" },
                    new LockMember { Address = "3", Name = "old", Status = "Dead", IsReplaced = true },
                    new LockMember { Address = "4", Name = "hung", Status = "Active", IsServedByStandbys = true },
                ],
                Masters =
                [
                    new StoreMaster
                    {
                        EndPoint = "r1",
                        Up = true,
                        Votes = true,
                        Latency = TimeSpan.FromMilliseconds(1),
                    },
                    new StoreMaster { EndPoint = "r2", Up = true, VotesIn = TimeSpan.FromSeconds(90) },
                    new StoreMaster { EndPoint = "r3", Up = true, ReadOnly = true },
                    new StoreMaster { EndPoint = "r4" },
                    new StoreMaster { EndPoint = "r5", Up = true, Votes = true },
                    new StoreMaster { EndPoint = "r6", Up = true, VotesIn = TimeSpan.FromHours(1), CatchingUp = true },
                ],
            },
        };

        Assert.Equal(
            """
            server   http://a
            state    not ready: locks (the lock service does not answer), store (r5: OOM)
            locks    3 held, 5 waiting (2 locks have waiters) below team/
            silos    one is active, 3 held, 0 waiting
                     two is dead and did not answer. Other silos take over its locks. Start a silo in its place.
                     old is dead and did not answer. Another silo has replaced it.
                     hung is active and did not answer. Standbys serve its locks. Restart it, or repair its network.
            store    redlock, 2 of 6 masters vote
            masters  r1 answers within 1.0 ms
                     r2 answers, and votes in 1m30s: it has just started
                     r3 refuses writes: it is a replica
                     r4 does not answer
                     r5 answers, and takes no writes
                     r6 is catching up, and votes as soon as it has the leases of the other masters
            """.ReplaceLineEndings("\n"),
            status.Describe());
    }
}

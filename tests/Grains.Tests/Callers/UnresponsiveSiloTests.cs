using System.Text;
using LockActors.Client;
using LockActors.Client.Orleans;
using LockActors.Contracts;
using LockActors.TestKit;
using NSubstitute;
using NSubstitute.Extensions;

namespace LockActors.Grains.Tests;

/// <summary>Operators look when a silo hangs: the wait for it is bounded, and the rest is shown.</summary>
public sealed class UnresponsiveSiloTests
{
    private static readonly SiloAddress[] Silos = [.. Enumerable.Range(1, 3).Select(number =>
        SiloAddress.FromParsableString($"127.0.0.1:{number}@{number}"))];

    private readonly SimClock _clock = new();
    private readonly IGrainFactory _grains = Substitute.For<IGrainFactory>();

    /// <summary>Three silos of which the first never answers, and the first management grain lives on it.</summary>
    public UnresponsiveSiloTests()
    {
        var never = Substitute.For<IManagementGrain>();
        never.GetHosts(true).Returns(Never<Dictionary<SiloAddress, SiloStatus>>());
        never.GetDetailedHosts().Returns(Never<MembershipEntry[]>());
        var management = Substitute.For<IManagementGrain>();
        management.GetHosts(true).Returns(Silos.ToDictionary(silo => silo, _ => SiloStatus.Active));
        management.GetDetailedHosts().Returns([.. Silos.Select((silo, at) => new MembershipEntry
        {
            SiloAddress = silo,
            SiloName = $"silo-{at + 1}",
            Status = SiloStatus.Active,
        })]);
        _grains.GetGrain<IManagementGrain>(Arg.Any<long>())
            .Returns(call => call.Arg<long>() == 0 ? never : management);
        for (var at = 0; at < Silos.Length; at++)
        {
            AddSilo(at);
        }
    }

    [Fact]
    public async Task Cluster_WhoseFirstSiloHangs_AnswersWithItsMastersAfterThreeSeconds()
    {
        var monitor = new OrleansLockMonitor(_grains, _clock);

        // A second for the management grain on that silo, two for the silo itself.
        var cluster = await AnswerAsync(monitor.ClusterAsync().AsTask(), seconds: 3);

        Assert.Equal([false, true, true], cluster.Members.Select(member => member.Answered));
        Assert.Equal(["silo-1", "silo-2", "silo-3"], cluster.Members.Select(member => member.Name));
        Assert.Equal("redis-of-2", Assert.Single(cluster.Masters).EndPoint);

        // The management grain that answered is asked first from now on.
        await AnswerAsync(monitor.ClusterAsync().AsTask(), seconds: 2);
    }

    [Fact]
    public async Task Cluster_WhoseSilosAllFail_HasAnUnknownStore()
    {
        var failing = Substitute.For<ILockMonitorGrain>();
        failing.ReturnsForAll(static _ => ValueTask.FromException<byte[]?>(new TimeoutException()));
        _grains.GetGrain<ILockMonitorGrain>(Arg.Any<string>()).Returns(failing);

        var cluster = await AnswerAsync(new OrleansLockMonitor(_grains, _clock).ClusterAsync().AsTask(), seconds: 1);

        Assert.Equal("unknown", cluster.Store);
    }

    [Fact]
    public async Task List_WithTheStoreOutsideASilo_SaysThatItCannotReadIt()
    {
        using var service = new OrleansLockService(_grains, time: _clock);

        var page = await AnswerAsync(service.ListAsync(new LockQuery { IncludeStore = true }).AsTask(), seconds: 3);

        Assert.Equal(2, page.Locks.Count);
        Assert.StartsWith("only a silo with lock grains", page.StoreProblem, StringComparison.Ordinal);
    }

    [Fact]
    public async Task List_OfAClusterWhoseFirstSiloHangs_NamesItAndShowsTheLocksOfTheOthers()
    {
        using var service = new OrleansLockService(_grains, time: _clock);

        var page = await AnswerAsync(service.ListAsync(new LockQuery()).AsTask(), seconds: 3);

        Assert.Equal([Silos[0].ToString()], page.Unreachable);
        Assert.Equal(["lock/2", "lock/3"], page.Locks.Select(found => found.Key.Value));
    }

    [Fact]
    public async Task Calls_ThatGotLostWithTheirSilo_AreMadeAgain()
    {
        var grain = Substitute.For<ILockGrain>();
        var grant = new GrantNotice
        {
            Key = "k",
            RequestId = Guid.NewGuid(),
            LeaseId = Guid.NewGuid(),
            Token = 1,
            Ttl = TimeSpan.FromSeconds(30),
            ValidFor = TimeSpan.FromSeconds(30),
        };
        var (acquires, releases) = (0, 0);
        grain.ReturnsForAll(_ => acquires++ == 0
            ? new ValueTask<AcquireResult>(Never<AcquireResult>())
            : new(new AcquireResult { Outcome = LockOutcome.Granted, Grant = grant }));
        grain.ReturnsForAll(_ => releases++ == 0
            ? new ValueTask<ReleaseResult>(Never<ReleaseResult>())
            : new(new ReleaseResult { Outcome = ReleaseOutcome.Released }));
        _grains.GetGrain<ILockGrain>("k").Returns(grain);
        using var service = new OrleansLockService(_grains, time: _clock);
        using var client = new LockClient(service, time: _clock);

        var handle = await WithinAsync(client.AcquireAsync("k").AsTask(), seconds: 6);

        Assert.True(await WithinAsync(handle.ReleaseAsync().AsTask(), seconds: 3));
    }

    /// <summary>The answer, which must come before so much time has passed.</summary>
    private async Task<T> WithinAsync<T>(Task<T> asked, int seconds)
    {
        for (var passed = 0; passed < 10 * seconds && !asked.IsCompleted; passed++)
        {
            await Poll.UntilAsync(
                () => asked.IsCompleted || _clock.ArmedTimers > 0, "a time limit", TimeSpan.FromSeconds(20));
            _clock.Advance(TimeSpan.FromMilliseconds(100));
        }

        return await asked.Soon();
    }

    /// <summary>The answer, which must come when so much time has passed and not before.</summary>
    private async Task<T> AnswerAsync<T>(Task<T> asked, int seconds)
    {
        for (var passed = 0; passed < seconds; passed++)
        {
            await Poll.UntilAsync(() => _clock.ArmedTimers > 0, "a time limit", TimeSpan.FromSeconds(20));
            Assert.False(asked.IsCompleted, $"answered after {passed} s");
            _clock.Advance(TimeSpan.FromSeconds(1));
        }

        return await asked.Soon();
    }

    private void AddSilo(int at)
    {
        var (monitor, index) = (Substitute.For<ILockMonitorGrain>(), Substitute.For<ILockIndexGrain>());
        _grains.GetGrain<ILockMonitorGrain>(Silos[at].ToParsableString()).Returns(monitor);
        _grains.GetGrain<ILockIndexGrain>(Silos[at].ToParsableString()).Returns(index);
        var page = new LockPageView
        {
            Locks = [LockView.Of(new LockSnapshot { Key = $"lock/{at + 1}", State = LockState.Free })],
        };
        var member = """{"address":"","name":"","status":"","answered":true}""";
        var master = $$"""{"endPoint":"redis-of-{{at + 1}}"}""";
        monitor.ReturnsForAll(call => Answer(at, Json(call.Arg<bool>()
            ? $$"""{"members":[{{member}}],"masters":[{{master}}]}"""
            : $$"""{"members":[{{member}}]}""")));
        index.ReturnsForAll(_ => Answer(at, page));
    }

    private static byte[] Json(string text) => Encoding.UTF8.GetBytes(text);

    private static ValueTask<T?> Answer<T>(int at, T answer)
        where T : class => at == 0 ? new(Never<T?>()) : new(answer);

    private static Task<T> Never<T>() => new TaskCompletionSource<T>().Task;
}

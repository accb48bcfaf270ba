using LockActors.Actors;
using LockActors.TestKit;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Options;
using NSubstitute;
using Orleans.Configuration;

namespace LockActors.Grains.Tests;

/// <summary>What a silo concludes from the rows of the membership table.</summary>
public sealed class MembershipWatchTests : IMembershipWatchListener, IDisposable
{
    private const string Own = "127.0.0.1:1@5";
    private const string Other = "127.0.0.1:2@6";

    private readonly SimClock _clock = new();
    private readonly LogLines _log = new(LogLevel.Warning);
    private readonly LockGrainOptions _options = new();
    private readonly IMembershipTable _table = Substitute.For<IMembershipTable>();
    private readonly ISiloStatusOracle _silo = Substitute.For<ISiloStatusOracle>();
    private readonly List<int> _misses = [];
    private readonly MembershipWatch _watch;

    public MembershipWatchTests()
    {
        _silo.SiloAddress.Returns(SiloAddress.FromParsableString(Own));
        _silo.CurrentStatus.Returns(SiloStatus.Active);
        _watch = NewWatch(this);
    }

    public void Dispose()
    {
        _watch.Dispose();
        _log.Dispose();
    }

    [Fact]
    public async Task Check_ThatFindsTheSilo_ReportsNothingAndReadsOneRow()
    {
        await CheckAsync(Own);

        AssertSilent();
        Assert.Single(_table.ReceivedCalls());
    }

    [Theory]
    [InlineData(Other, SiloStatus.Joining, true)]
    [InlineData(Other, SiloStatus.Active, true)]
    [InlineData(Other, SiloStatus.Dead, false)]
    [InlineData("127.0.0.1:1@4", SiloStatus.Active, false)]
    public async Task Check_ThatFindsOnlyAnotherSilo_StopsGrantsIfItMayRun(string other, SiloStatus status, bool stops)
    {
        await CheckAsync(other, status);

        Assert.Equal(!stops, await _watch.MayGrantAsync());
        Assert.Equal(stops ? 1021 : 1020, _watch.Finding?.EventId);
    }

    [Fact]
    public async Task Check_WithASharedStore_ReportsOnceAndKeepsGranting()
    {
        _options.Store = Substitute.For<ILeaseStore>();
        _options.Store.IsDurable.Returns(true);

        await CheckAsync(Other);
        await CheckAsync(Other);

        Assert.False(_watch.IsSuperseded);
        Assert.Equal(_watch.Finding?.Message, Assert.Single(_log.All));
    }

    [Fact]
    public async Task Check_ThatFindsTheSiloAgain_BeginsAnew()
    {
        await CheckAsync(Other);
        await CheckAsync(Other, SiloStatus.Dead);
        Assert.True(_watch.IsSuperseded);

        await CheckAsync(Own);
        Assert.True(_watch is { IsSuperseded: false, Finding: null });

        await CheckAsync(Other);
        Assert.Equal([1, 2, 1], _misses);
    }

    [Theory]
    [InlineData(SiloStatus.ShuttingDown)]
    [InlineData(SiloStatus.Dead)]
    public async Task Check_OfASiloThatLeaves_ReportsNothing(SiloStatus status)
    {
        _silo.CurrentStatus.Returns(status);

        await CheckAsync(Other);

        AssertSilent();
    }

    [Fact]
    public async Task Check_OfATableThatHangsAndThenFails_ReportsNothing()
    {
        var read = new TaskCompletionSource<MembershipTableData>();
        _table.ReadRowAsync(null!).ReturnsForAnyArgs(read.Task);
        _table.ReadAllAsync().ReturnsForAnyArgs(read.Task);

        var hanging = _watch.CheckAsync();
        _clock.Advance(10);
        await hanging.Soon();
        read.SetException(new IOException("down"));
        await _watch.CheckAsync();

        AssertSilent();
    }

    [Fact]
    public void Check_OfATableThatHangs_EndsAfterTenSecondsEachTime()
    {
        _table.ReadRowAsync(null!).ReturnsForAnyArgs(new TaskCompletionSource<MembershipTableData>().Task);
        for (var round = 0; round < 2; round++)
        {
            var check = _watch.CheckAsync();

            _clock.Advance(TimeSpan.FromMilliseconds(9_999));
            Assert.False(check.IsCompleted);
            _clock.Advance(TimeSpan.FromMilliseconds(1));
            Assert.True(check.IsCompletedSuccessfully);
        }
    }

    /// <summary>Cosmos DB throws for a missing row.</summary>
    [Fact]
    public async Task Check_WhoseRowCannotBeRead_JudgesByTheWholeTable()
    {
        await CheckAsync(Other, rowError: new IOException("no such row"));
        Assert.True(_watch.IsSuperseded);

        await CheckAsync(Own, rowError: new IOException("throttled"));
        Assert.Null(_watch.Finding);
    }

    [Theory]
    [InlineData("Redis", true)]
    [InlineData("ADO.NET", true)]
    [InlineData("Azure Table", true)]
    [InlineData("Azure Table with rows", true)]
    [InlineData("DynamoDB", true)]
    [InlineData("Cosmos DB", true)]
    [InlineData("Cosmos DB with a lagging replica", false)]
    public async Task Check_OfATableWithoutItsVersionRow_ReportsTheLoss(string provider, bool isLost)
    {
        const string NotFound = "Response status code does not indicate success: NotFound (404); Substatus: ";
        var read = Task.FromException<MembershipTableData>(provider switch
        {
            "Redis" => new IOException("The Redis membership table version is missing."),
            "ADO.NET" => Record.Exception(static () => new List<int>()[0]),
            "Azure Table" => new KeyNotFoundException("Could not find enough rows in the FindAllSiloEntries call."),
            "Azure Table with rows" => new KeyNotFoundException("Did not find table version row. Read = []"),
            "DynamoDB" => new KeyNotFoundException("No version row found for membership table"),
            "Cosmos DB" => new IOException($"{NotFound}0; ActivityId: 1"),
            _ => new IOException($"{NotFound}1002; ActivityId: 1"),
        });
        _table.ReadRowAsync(null!).ReturnsForAnyArgs(read);
        _table.ReadAllAsync().ReturnsForAnyArgs(read);

        await _watch.CheckAsync();

        Assert.Equal(isLost ? 1020 : null, _watch.Finding?.EventId);
    }

    [Theory]
    [InlineData(false, false, 2.5)]
    [InlineData(true, true, 2.5)]
    [InlineData(true, false, 45)]
    public async Task Watch_ThatCanOnlyWarn_ReadsAsRarelyAsOrleans(bool isShared, bool hasListener, double seconds)
    {
        _options.Store = isShared ? new SharedLeaseStore(_clock) : NoLeaseStore.Instance;
        using var watch = NewWatch(hasListener ? this : null);
        var lifecycle = new SiloLifecycleSubject(NullLogger<SiloLifecycleSubject>.Instance);
        watch.Participate(lifecycle);
        await lifecycle.OnStart();
        var started = _clock.GetUtcNow();

        _clock.AdvanceToNextTimer(within: TimeSpan.FromHours(1));

        Assert.Equal(seconds, (_clock.GetUtcNow() - started).TotalSeconds);
    }

    [Theory]
    [InlineData(false, 45, 2.5)]
    [InlineData(true, 45, 45)]
    [InlineData(true, 2, 2.5)]
    [InlineData(true, 100_000, 86_400)]
    public async Task Watch_InEachRound_ReadsAtTheEndOfItsInterval(bool isShared, int tableRefresh, double seconds)
    {
        await CheckAsync(Own);
        _options.Store = isShared ? new SharedLeaseStore(_clock) : NoLeaseStore.Instance;
        using var watch = NewWatch(listener: null, tableRefresh);
        var lifecycle = new SiloLifecycleSubject(NullLogger<SiloLifecycleSubject>.Instance);
        watch.Participate(lifecycle);
        await Task.Run(() => lifecycle.OnStart());

        for (var round = 0; round < 2; round++)
        {
            _table.ClearReceivedCalls();
            _clock.Advance(TimeSpan.FromSeconds(seconds) - TimeSpan.FromMilliseconds(1));
            Assert.Empty(_table.ReceivedCalls());
            _clock.Advance(TimeSpan.FromMilliseconds(1));
            Assert.Single(_table.ReceivedCalls());
        }
    }

    void IMembershipWatchListener.OnMissing(int checks) => _misses.Add(checks);

    void IMembershipWatchListener.OnUnreadable(Exception error) =>
        Assert.True(error is TimeoutException or IOException, $"{error}");

    private MembershipWatch NewWatch(IMembershipWatchListener? listener, int tableRefresh = 45) => new(
        _table,
        _silo,
        Options.Create(_options),
        Options.Create(new ClusterMembershipOptions { TableRefreshTimeout = TimeSpan.FromSeconds(tableRefresh) }),
        _log,
        _clock,
        listener);

    private Task CheckAsync(string onlySilo, SiloStatus status = SiloStatus.Active, Exception? rowError = null)
    {
        var row = new MembershipEntry { SiloAddress = SiloAddress.FromParsableString(onlySilo), Status = status };
        var all = new MembershipTableData(Tuple.Create(row, "1"), new TableVersion(1, "1"));
        _table.ReadAllAsync().ReturnsForAnyArgs(all);
        var own = onlySilo == Own ? all : new MembershipTableData(all.Version);
        _table.ReadRowAsync(null!).ReturnsForAnyArgs(
            rowError is null ? Task.FromResult(own) : Task.FromException<MembershipTableData>(rowError));
        return _watch.CheckAsync();
    }

    private void AssertSilent()
    {
        Assert.True(_watch is { IsSuperseded: false, Finding: null });
        Assert.Empty(_log.All);
        Assert.Empty(_misses);
    }
}

using System.Diagnostics.Metrics;
using LockActors.TestKit;

namespace LockActors.Actors.Tests;

[Collection(nameof(FamilyTagTests))]
[CollectionDefinition(nameof(FamilyTagTests), DisableParallelization = true)]
public sealed class FamilyTagTests : IDisposable
{
    private readonly Random _random = new(1);
    private readonly HashSet<string> _tags = [];
    private readonly MeterListener _listener = new();
    private readonly LocalLockService _service = new(new() { TagMetricsWithKeyFamily = true }, new SimClock());
    private string _last = "";

    public FamilyTagTests()
    {
        _listener.InstrumentPublished = static (instrument, listener) =>
        {
            if (instrument.Name == "lockactors.grants")
            {
                listener.EnableMeasurementEvents(instrument);
            }
        };
        _listener.SetMeasurementEventCallback<long>((_, _, tags, _) =>
        {
            if (tags.ToArray().FirstOrDefault(static tag => tag.Key == "lock.family").Value is string family)
            {
                _tags.Add(_last = family);
            }
        });
        _listener.Start();
    }

    public void Dispose()
    {
        _listener.Dispose();
        _service.Dispose();
    }

    [Fact]
    public async Task Ids_ThatTheirSpellingGivesAway_AreNeverTags()
    {
        await UseAsync(KeyShapes.Spelled.Select(static each => each.Shape), times: 150);

        Assert.Equal(KeyShapes.Spelled.Select(static each => each.Family).Distinct().Order(), _tags.Order());
    }

    /// <summary>An alert may name the tag of a lock that is taken once a night.</summary>
    [Theory]
    [InlineData("shop:{name}:7", 32)]
    [InlineData("nightly-{name}", 32)]
    [InlineData("{name}/7/lock", 32)]
    [InlineData("{name}/7", 100)]
    public async Task Families_ThatAreFew_HaveTheTagsOfRelease07AtOnce(string shape, int count)
    {
        string[] keys = [.. Enumerable.Range(0, count).Select(_ => KeyShapes.KeyOf(shape, _random))];

        await UseAsync(keys, times: 1);

        Assert.Equal(keys.Select(static key => key.Replace('7', '*')).Order(), _tags.Order());
    }

    [Fact]
    public async Task Names_OfAllShapes_ShareOneTagEachAndLeaveRoom()
    {
        await UseAsync(KeyShapes.Named.Select(static each => each.Shape), times: 150);

        foreach (var (shape, family) in KeyShapes.Named.Append(("orders/7", "orders/*")))
        {
            Assert.Equal(family, await UseAsync([shape], times: 1));
        }

        Assert.DoesNotContain("(other)", _tags);
    }

    [Fact]
    public async Task Names_ThatRecurAfterManyOthers_GetNoTag()
    {
        await UseAsync([.. Enumerable.Range(0, 40).Select(_ => KeyShapes.KeyOf("import_{name}", _random))], times: 60);

        Assert.Equal(("import_*", 33), (_last, _tags.Count));
    }

    [Fact]
    public async Task Families_ThatRecurAmongFewAfterTheFirstHundred_GetTheirOwnTags()
    {
        string[] kinds = ["orders", "carts", "stock", "users", "mails", "reports"];
        await UseAsync(["{name}"], times: 100);
        await UseAsync(kinds.Select(static kind => $"shop:{kind}:7"), times: 60);

        foreach (var kind in kinds)
        {
            Assert.Equal($"shop:{kind}:*", await UseAsync([$"shop:{kind}:7"], times: 1));
        }
    }

    [Fact]
    public async Task Names_ThatAreWholeKeys_LeaveRoomForAFamilyThatRecurs()
    {
        Assert.Equal("(other)", await UseAsync(["{name}"], times: 5000));
        Assert.Equal("orders/*", await UseAsync(["orders/{number}"], times: 100));
    }

    [Fact]
    public async Task Families_BeyondTheCapacity_AreOther()
    {
        await UseAsync(["{name}/{name}/7"], times: 200);

        Assert.Equal(("(other)", 151), (_last, _tags.Count));
    }

    /// <returns>The tag of the last grant.</returns>
    private async Task<string> UseAsync(IEnumerable<string> shapes, int times)
    {
        foreach (var shape in Enumerable.Repeat(shapes, times).SelectMany(static each => each))
        {
            var key = KeyShapes.KeyOf(shape, _random);
            var reply = await _service.AcquireAsync(key, new() { Id = RequestId.New(), Ttl = TimeSpan.FromMinutes(1) });
            await _service.ReleaseAsync(key, reply.Grant!.LeaseId);
        }

        return _last;
    }
}

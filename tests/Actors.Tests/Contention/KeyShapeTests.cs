using LockActors.Monitoring;
using LockActors.TestKit;

namespace LockActors.Actors.Tests;

public sealed class KeyShapeTests : IDisposable
{
    private readonly SimClock _clock = new();
    private readonly Random _random = new(1);
    private readonly LocalLockService _service;

    public KeyShapeTests() => _service = new(time: _clock);

    public static IEnumerable<object[]> Shapes =>
        KeyShapes.All.Select(static each => (object[])[each.Shape, each.Family]);

    public void Dispose() => _service.Dispose();

    [Theory]
    [MemberData(nameof(Shapes))]
    public async Task Keys_OfOneShape_AreOneFamily(string shape, string family)
    {
        for (var i = 0; i < 60; i++)
        {
            await UseAsync(KeyShapes.KeyOf(shape, _random));
            _clock.Advance(10);
        }

        Assert.Equal([(family, 60L)], await GrantsAsync());
        Assert.Equal(family, KeyFamily.Of(family));
    }

    [Fact]
    public async Task Keys_OfAllShapesTogether_KeepTheirFamilies()
    {
        for (var i = 0; i < 150; i++)
        {
            // The first values of a part cannot be told from fixed words, so the report begins after them.
            _clock.Advance(i == 50 ? 7200 : 10);
            foreach (var (shape, _) in KeyShapes.All)
            {
                await UseAsync(KeyShapes.KeyOf(shape, _random));
            }
        }

        var shapes = KeyShapes.All.CountBy(static each => each.Family);
        var expected = shapes.Select(static each => (each.Key, each.Value * 100L));
        Assert.Equal(expected.Order(), (await GrantsAsync()).Order());
    }

    [Fact]
    public async Task Names_ThatAreFew_StayApart()
    {
        string[] keys = ["report.daily", "report.weekly", "sync-north", "sync-south", "ProcessOrderQueueJob"];
        foreach (var key in keys)
        {
            await UseAsync(key);
        }

        Assert.Equal(keys.Order(), (await GrantsAsync()).Select(static each => each.Name).Order());
    }

    [Fact]
    public void Report_ForAPrefixWithinAName_KeepsItsFamiliesUnderIt()
    {
        var ofSeveralSilos = new KeyFamilyTable();
        for (var i = 0; i < 40; i++)
        {
            ofSeveralSilos.Of(KeyShapes.KeyOf("sync-n{name}", _random));
        }

        var window = ContentionWindow.Of(new() { Prefixes = ["sync-n"] }, _clock.GetUtcNow());
        var report = ofSeveralSilos.Summarize(window, default);

        Assert.Equal(40, report.Families.Count(static each => KeyFamily.IsUnder(each.Name, "sync-n")));
    }

    private async Task UseAsync(string key)
    {
        var reply = await _service.AcquireAsync(key, new() { Id = RequestId.New(), Ttl = TimeSpan.FromMinutes(1) });
        await _service.ReleaseAsync(key, reply.Grant!.LeaseId);
    }

    private async Task<IEnumerable<(string Name, long Grants)>> GrantsAsync() =>
        (await _service.ContentionAsync()).Families.Select(static each => (each.Name, each.Grants));
}

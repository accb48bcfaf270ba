using LockActors.Actors;
using LockActors.TestKit;

namespace LockActors.Client.Tests;

/// <summary>Callers that wait inside their client count in the statistics of the service in their process.</summary>
public sealed class LocalWaitStatisticsTests : IDisposable
{
    private readonly SimClock _clock = new();
    private readonly LocalLockService _service;
    private readonly LockClient _client;

    public LocalWaitStatisticsTests()
    {
        _service = new(time: _clock);
        _client = new(_service, new() { Holder = "shop", Acquire = new() { DetectDeadlocks = false } }, _clock);
    }

    public void Dispose()
    {
        _client.Dispose();
        _service.Dispose();
    }

    [Theory]
    [InlineData("shop")]
    [InlineData("import")]
    public async Task Timeouts_AreAllCountedAndChargedToTheHolder(string holder)
    {
        await using var held = await _client.AcquireAsync(
            "stock/lamp", holder == "shop" ? null : new() { Holder = holder });
        var waits = Enumerable.Range(0, 20)
            .Select(_ => _client.TryAcquireAsync("stock/lamp", new() { Wait = TimeSpan.FromSeconds(2) }).AsTask())
            .ToList();

        _clock.Advance(TimeSpan.FromSeconds(2));

        Assert.All(await Task.WhenAll(waits).Soon(), Assert.Null);
        var stock = Assert.Single((await _service.ContentionAsync()).Families);
        Assert.Equal((20, 40), (stock.Timeouts, stock.TimeWaited.TotalSeconds));
        Assert.Equal((holder, 1), (stock.Holders[0].Name, stock.Holders[0].WaitShare));
        Assert.True(stock.Incidents is [{ Waiters: 20, Failed: 20 }], string.Join(", ", stock.Incidents));
        Assert.Equal(new(20, 0, 0, 0), (await _service.OverviewAsync()).Failures);
    }

    [Theory]
    [InlineData(2)]
    [InlineData(4000)]
    public async Task Grant_ByHandOffOrFromTheService_HasItsWholeWait(int milliseconds)
    {
        var first = await _client.AcquireAsync("stock/lamp");
        var next = _client.AcquireAsync("stock/lamp").AsTask();
        _clock.Advance(TimeSpan.FromMilliseconds(milliseconds));

        await first.DisposeAsync();

        await using var second = await next.Soon();
        var stock = Assert.Single((await _service.ContentionAsync()).Families);
        Assert.Equal((2, milliseconds), (stock.Grants, stock.TimeWaited.TotalMilliseconds));
        Assert.InRange(stock.Wait.Max.TotalMilliseconds, milliseconds, milliseconds * 1.125);
    }
}

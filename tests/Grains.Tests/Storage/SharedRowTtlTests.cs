using LockActors.Actors;
using LockActors.Engine;
using LockActors.TestKit;
using Microsoft.Extensions.Logging.Abstractions;

namespace LockActors.Grains.Tests;

/// <summary>A silo counts a loaded lease from before its load, so after a slow one it asks for less time than the
/// holders were promised. Every write gives the row a new TTL, which must still cover that promise.</summary>
public sealed class SharedRowTtlTests
{
    private static readonly TimeSpan Short = TimeSpan.FromSeconds(5);

    private readonly SimClock _clock = new();
    private readonly RowStorage _rows = new();
    private readonly StoreEffect _placed = SharedLeaseWrites.Place(hasPermits: true).WithJournal(version: 1);

    [Fact]
    public async Task ClaimAndLaterExtension_WithLessTimeThanIsLeft_DoNotShortenTheLease()
    {
        await DoneAsync(StartSilo().PlaceAsync(Some.Key, _placed));
        var successor = StartSilo();
        var claim = SharedLeaseWrites.Claim(_placed) with { Ttl = Short };

        await DoneAsync(successor.ExtendAsync(Some.Key, claim));
        _clock.Advance(Short);
        await DoneAsync(successor.ExtendAsync(Some.Key, (claim with { Old = default }).WithJournal(version: 3)));

        Assert.Equal(_placed.Ttl - Short, await ReadTtlAsync());
    }

    [Fact]
    public async Task Extensions_WhoseWritesAreSlow_DoNotProlongTheLease()
    {
        var silo = StartSilo();
        await DoneAsync(silo.PlaceAsync(Some.Key, _placed));
        _rows.AfterWrite = () => Task.Run(() => _clock.Advance(1));

        for (var version = 2; version <= 11; version++)
        {
            var extension = _placed with { Verb = StoreVerb.Extend, Ttl = Short };
            await DoneAsync(silo.ExtendAsync(Some.Key, extension.WithJournal(version)));
        }

        Assert.Equal(_placed.Ttl - TimeSpan.FromSeconds(9), await ReadTtlAsync());
    }

    private static async Task DoneAsync(ValueTask<StoreReply> write) =>
        Assert.Equal(StoreOutcome.Done, (await write.Soon()).Outcome);

    private GrainStorageLeaseStore StartSilo() =>
        new(_rows, "test", new(), _clock, NullLogger.Instance, static () => false);

    private async Task<TimeSpan> ReadTtlAsync()
    {
        var rows = new GrainStorageClient(_rows, "test", new(), _clock, NullLogger.Instance, static () => false);
        return TimeSpan.FromMilliseconds((await rows.ReadAsync(Some.Key))!.Row.TtlMs);
    }
}

using LockActors.Actors;
using LockActors.TestKit;
using StackExchange.Redis;

namespace LockActors.Redis.Tests;

/// <summary>A store stops waiting for a Redis that does not answer, and the client library fails the command
/// later.</summary>
[Collection(nameof(UnobservedExceptionTests))]
[CollectionDefinition(nameof(UnobservedExceptionTests), DisableParallelization = true)]
public sealed class UnobservedExceptionTests : OneRedisTestBase
{
    private readonly LateFailures _commands = new();
    private volatile bool _hangs;

    [RedisTheory]
    [InlineData("health")]
    [InlineData("age")]
    [InlineData("listing")]
    public async Task Read_ThatTimesOutBeforeItsCommandFails_LeavesNoUnobservedException(string what)
    {
        var clock = new SimClock();
        var database = Interposed.BeforeAny(Plain, (method, _) => _hangs ? Hang(method) : null);
        var connection = Interposed.BeforeAny(
            Plain.Multiplexer, (method, _) => method == nameof(IConnectionMultiplexer.GetDatabase) ? database : null);
        var store = Rig.Store(options => options with { Masters = [], Connections = [() => connection] }, time: clock);
        await store.WarmAsync();
        _hangs = true;

        // Several reads, because the task of the last one may still be referenced.
        var reading = Task.WhenAll(Enumerable.Range(0, 10).Select(_ => ReadAsync(store, what)));
        clock.Advance(TimeSpan.FromMinutes(1));
        await reading.Soon();
        _hangs = false;

        await _commands.AssertObservedAsync();
    }

    private static Task ReadAsync(ILeaseStore store, string what) => what switch
    {
        "health" => ((ILeaseStoreHealth)store).AskAsync().AsTask(),
        "age" => ((IMayLoseData)store).ReadAgeAsync().AsTask(),
        _ => ((IListableLeaseStore)store).Listing.ReadAsync([Some.Key]),
    };

    private Task? Hang(string method) => method switch
    {
        nameof(IDatabase.PingAsync) => _commands.Hang<TimeSpan>(),
        nameof(IDatabase.ScriptEvaluateAsync) or nameof(IDatabase.ExecuteAsync) => _commands.Hang<RedisResult>(),
        _ => null,
    };
}

using LockActors.Contracts;

namespace LockActors.Grains.Tests;

/// <summary>The client's helpers, exceptions and values in the grains of an application.</summary>
public sealed class InsideAGrainTests(ApplicationSilo silo) : IClassFixture<ApplicationSilo>
{
    private static readonly LockKey Key = "orders/42";

    private static readonly Dictionary<string, LockException> Exceptions = new()
    {
        ["timeout"] = new LockTimeoutException(
            Key, TimeSpan.FromSeconds(3), new() { Name = "ann", Token = new(7) }, TimeSpan.FromSeconds(4)),
        ["deadlock"] = new LockDeadlockException(Key, TimeSpan.FromSeconds(3), [new(Key, "ann"), new("stock", "bob")]),
        ["lost"] = new LockLostException(Key, EndReason.Revoked, new OperationCanceledException("cancelled")),
        ["rejected"] = new LockRejectedException(Key, new("ttlMs", "It is too long.")),
        ["unavailable"] = new LockUnavailableException(Key, "Redis is down"),
        ["unavailable for all"] = new LockUnavailableException(default),
    };

    public static TheoryData<string> ExceptionNames => [.. Exceptions.Keys];

    [Fact]
    public async Task RunAsync_InAGrain_RunsItsWorkOnTheGrainsScheduler() =>
        Assert.Equal(1, await silo.NewCaller().CountUnderLockAsync("run"));

    [Fact]
    public async Task Election_InAGrain_RunsEachCallbackOnTheGrainsScheduler() =>
        Assert.Equal(3, await silo.NewCaller().CountInElectionAsync("leader"));

    [Fact]
    public async Task Acquire_ThatTimesOutInAGrain_ReachesItsCallerWithTheHolder()
    {
        await using var handle = await silo.Grains.GetGrain<ILockGrain>("busy").AcquireAsync();

        var error = await Assert.ThrowsAsync<LockTimeoutException>(
            () => silo.NewCaller().AcquireAsync("busy", TimeSpan.Zero));

        Assert.Equal(("busy", TimeSpan.Zero), (error.Key.Value, error.Waited));
        Assert.Contains($"{nameof(CallerGrain)}.{nameof(CallerGrain.AcquireAsync)}", error.StackTrace);
    }

    [Theory]
    [MemberData(nameof(ExceptionNames))]
    public async Task Exception_ThatCrossesAGrainCall_KeepsItsTypeAndData(string name)
    {
        var sent = Exceptions[name];

        var received = await Assert.ThrowsAsync(sent.GetType(), () => silo.NewCaller().ThrowAsync(sent));

        Assert.NotSame(sent, received);
        Assert.Equal(Describe(sent), Describe((LockException)received));
    }

    [Theory]
    [InlineData("orders/42", 17)]
    [InlineData("", 0)]
    public async Task KeyAndToken_AsArgumentsAndInJsonState_KeepTheirValues(string name, long token)
    {
        var key = name.Length == 0 ? default : LockKey.Parse(name);
        var grain = silo.NewCaller();

        await grain.StoreAsync(key, new(token));

        Assert.Equal((key, new FencingToken(token)), await grain.LoadAsync());
    }

    private static string Describe(LockException error) => $"{error.Key} {error.Message} " + error switch
    {
        LockDeadlockException deadlock => $"{deadlock.Waited} {string.Join(' ', deadlock.Cycle)}",
        LockTimeoutException timeout =>
            $"{timeout.Waited} {timeout.Holder?.Name} {timeout.Holder?.Token} {timeout.HeldOutsideFor}",
        LockLostException lost => $"{lost.Reason} {lost.InnerException?.Message}",
        LockRejectedException rejected => $"{rejected.Violation}",
        _ => "",
    };
}

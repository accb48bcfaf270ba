using LockActors.TestKit;

namespace LockActors.Client.Tests;

/// <summary>A caller is cancelled at the moment at which it gets the lock. The clock is stopped, so no expiry can hide
/// a lease or a slot that the caller has leaked.</summary>
public sealed class CancellationRaceTests : LocalTestBase
{
    private static readonly AcquireOptions Patient = new() { Wait = TimeSpan.FromMinutes(10), DetectDeadlocks = false };

    public enum Handover
    {
        LocalHandoff,
        LocalSlot,
        ServiceQueue,
        CachedLease,
        Permit,
    }

    public static TheoryData<Handover> Handovers => [.. Enum.GetValues<Handover>()];

    [Theory]
    [MemberData(nameof(Handovers))]
    public Task Waiter_ThatSeesItsTurnBeforeItsCancellation_BlocksNoOther(Handover handover) =>
        RaceAsync(handover, seesTurnFirst: true);

    [Theory]
    [MemberData(nameof(Handovers))]
    public Task Waiter_ThatIsCancelledWhileItIsDequeued_BlocksNoOther(Handover handover) =>
        RaceAsync(handover, seesTurnFirst: false);

    private async Task RaceAsync(Handover handover, bool seesTurnFirst)
    {
        using var client = new LockClient(Service, OptionsFor(handover), Clock);
        using var source = new CancellationTokenSource();
        var holder = await client.AcquireAsync(Some.Key);
        var cancelled = client.AcquireAsync(Some.Key, cancellationToken: source.Token).AsTask();
        var next = client.AcquireAsync(Some.Key).AsTask();

        // Callbacks run in reverse order, so this one runs after the token is cancelled and before the waiter's.
        source.Token.Register(() =>
        {
            holder.ReleaseAsync().Soon().Wait();
            if (seesTurnFirst)
            {
                Task.WhenAny(cancelled).Soon().Wait();
            }
        });
        await source.CancelAsync();
        var error = await Record.ExceptionAsync(async () => await (await cancelled.Soon()).ReleaseAsync());

        Assert.True(error is null or OperationCanceledException, $"{error}");
        Assert.True(await (await next.Soon()).ReleaseAsync());
        Assert.True((await Second.AcquireAsync(Some.Key, Patient).Soon()).IsHeld);
    }

    private static LockClientOptions OptionsFor(Handover handover) => handover switch
    {
        Handover.LocalSlot => new() { Acquire = Patient, LocalHandoffTime = TimeSpan.Zero },
        Handover.ServiceQueue => new() { Acquire = Patient, MaxLocalHandoffs = 0 },
        Handover.CachedLease => new() { Acquire = Patient with { KeepIdle = TimeSpan.FromSeconds(1) } },
        Handover.Permit => new() { Acquire = Patient with { Limit = 1 } },
        _ => new() { Acquire = Patient },
    };
}

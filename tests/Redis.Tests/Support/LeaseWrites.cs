using LockActors.Actors;
using LockActors.Engine;
using LockActors.TestKit;

namespace LockActors.Redis.Tests;

/// <summary>Creates the store calls that write many leases.</summary>
internal static class LeaseWrites
{
    /// <summary>The placing with this number: a lease, a request and a token of its own, for a minute.</summary>
    public static StoreEffect Of(int number) => new()
    {
        Verb = StoreVerb.Place,
        Lease = Some.Lease(number + 1),
        Request = Some.Request(number + 1),
        Token = new FencingToken(1_000 + number),
        TokenBlock = 1,
        Ttl = TimeSpan.FromMinutes(1),
        OldLeftAtMost = TimeSpan.MaxValue,
    };

    /// <summary>Waits until the store is connected: then calls go at once.</summary>
    public static Task WarmAsync(this ILeaseStore store)
    {
        // A placing that got no answer may hold its key.
        var tries = 0;
        return Poll.UntilAsync(
            async () => (await store.PlaceAsync($"warm/{++tries}", Of(1_000))).Outcome == StoreOutcome.Done,
            "a first placing",
            LockRequests.Patience);
    }
}

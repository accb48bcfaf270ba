using LockActors.Actors;
using LockActors.Engine;
using LockActors.TestKit;

namespace LockActors.Redis.Tests;

/// <summary>Redis has stored a new shared lease and its journal, but the reply is lost.</summary>
public sealed class LostReplyTests
{
    [RedisTheory]
    [InlineData(1, LockMode.Shared)]
    [InlineData(1, LockMode.Semaphore)]
    [InlineData(3, LockMode.Shared)]
    [InlineData(3, LockMode.Semaphore)]
    public async Task Waiter_WhoseFirstWriteHasAnUnknownOutcome_ReplacesIt(int masters, LockMode mode)
    {
        await using var rig = await RedisRig.StartAsync(masters);
        var store = rig.Store();
        List<StoreVerb> writes = [];
        var lossy = Interposed.BeforeAny(store, (_, arguments) =>
        {
            if (arguments is not [_, StoreEffect write])
            {
                return null;
            }

            writes.Add(write.Verb);
            return writes.Count == 1 ? new ValueTask<StoreReply>(LoseReplyAsync(write)) : null;
        });
        var request = LockRequests.In(mode, TimeSpan.FromMinutes(5)) with { Wait = LockRequests.Patience };

        var reply = await rig.Activate(lossy, "k").AcquireAsync(request);

        Assert.Equal(LockOutcome.Granted, reply.Outcome);
        Assert.Equal([StoreVerb.Place, StoreVerb.Replace], writes);

        async Task<StoreReply> LoseReplyAsync(StoreEffect effect)
        {
            Assert.Equal(StoreOutcome.Done, (await store.PlaceAsync("k", effect)).Outcome);
            return StoreReply.Failed;
        }
    }
}

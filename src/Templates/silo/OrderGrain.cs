using LockActors;
using LockActors.Contracts;

namespace Company.Silo1;

/// <summary>Places orders. Across all silos, only one order for an item is placed at a time.</summary>
public sealed class OrderGrain(ILogger<OrderGrain> logger) : Grain, IOrderGrain
{
    /// <summary>Below Orleans' response timeout of 30 s, so that the caller gets a LockTimeoutException.</summary>
    private static readonly TimeSpan Wait = TimeSpan.FromSeconds(10);

    public async Task<FencingToken> PlaceAsync(string item)
    {
        await using var handle = await GrainFactory.GetGrain<ILockGrain>($"stock/{item}").AcquireAsync(Wait);

        // Do the work here. Pass handle.LostToken to cancel it if the lock is lost, and pass handle.FencingToken with
        // every write, so that the resource can refuse a stale lock holder.
        logger.LogInformation(
            "Order {Order} holds {Key} with the fencing token {FencingToken}.",
            this.GetPrimaryKeyString(), handle.Key, handle.FencingToken);
        return handle.FencingToken;
    }
}

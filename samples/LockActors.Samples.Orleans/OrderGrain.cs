using LockActors.Client;
using LockActors.Contracts;
using Orleans.Placement;

namespace LockActors.Samples.Orleans;

internal enum OrderResult
{
    Sold,
    SoldOut,

    /// <summary>The order lost its lock, and changed nothing. It can be placed again.</summary>
    Refused,
}

internal interface IOrderGrain : IGrainWithStringKey
{
    /// <summary>Buys one of an item.</summary>
    /// <param name="item">The item.</param>
    /// <param name="renews">False lets the lease expire after 1 s, as it would in a silo that is paused.</param>
    Task<OrderResult> PlaceAsync(string item, bool renews = true);
}

[RandomPlacement]
internal sealed class OrderGrain(FraudCheck fraudCheck, ILocalSiloDetails silo) : Grain, IOrderGrain
{
    /// <summary>The wait is below Orleans' response timeout of 30 s, so that the caller gets a
    /// <see cref="LockTimeoutException"/>.</summary>
    private static readonly AcquireOptions Renewed = new() { Wait = TimeSpan.FromSeconds(25) };
    private static readonly AcquireOptions Expiring =
        Renewed with { Ttl = TimeSpan.FromSeconds(1), Renewal = Renewal.Manual };

    public async Task<OrderResult> PlaceAsync(string item, bool renews)
    {
        var stockLock = GrainFactory.GetGrain<ILockGrain>($"stock/{item}");
        await using var handle = await stockLock.AcquireAsync(renews ? Renewed : Expiring, CancellationToken.None);

        var stock = GrainFactory.GetGrain<IStockGrain>(item);
        var count = await stock.ReadAsync(handle.FencingToken);
        Say($"holds the lock with fencing token {handle.FencingToken}, and reads {count} in stock");
        if (count == 0)
        {
            return OrderResult.SoldOut;
        }

        await fraudCheck.CheckAsync(this.GetPrimaryKeyString());

        // Checking handle.IsHeld here would not be enough: the lease can expire between that check and the write.
        return await stock.TryWriteAsync(count - 1, handle.FencingToken) ? OrderResult.Sold : OrderResult.Refused;
    }

    private void Say(string text) => Console.WriteLine($"  {this.GetPrimaryKeyString()} on {silo.Name} {text}.");
}

using LockActors.Contracts;

namespace LockActors.Samples.Orleans;

/// <summary>What the Orleans client does.</summary>
internal sealed class Shop(IGrainFactory grains, FraudCheck fraudCheck)
{
    private static readonly TimeSpan Wait = TimeSpan.FromMinutes(1);

    public async Task SellToCompetingOrdersAsync()
    {
        Console.WriteLine("\n1. Six orders compete for four lamps. The lock admits one at a time.");
        await StockAsync("lamp", 4);

        var results = await Task.WhenAll(Enumerable.Range(1, 6).Select(n => Order($"order-{n}").PlaceAsync("lamp")));

        Console.WriteLine(
            $"Sold: {results.Count(result => result == OrderResult.Sold)}. "
            + $"Sold out: {results.Count(result => result == OrderResult.SoldOut)}. "
            + $"Lamps left: {await CountAsync("lamp")}.");
    }

    public async Task RefuseAStaleLockHolderAsync()
    {
        Console.WriteLine("\n2. Two orders want the last desk. The first stalls, and loses the lock with warnings.");
        await StockAsync("desk", 1);
        OrderResult? next = null;
        fraudCheck.Delay("order-7", meanwhile: async () =>
        {
            Console.WriteLine("  order-7 stalls without renewing its lease, while order-8 waits for the lock.");
            next = await Task.Run(() => Order("order-8").PlaceAsync("desk"));
            Console.WriteLine("  order-8 is done. order-7 resumes, and tries to sell the same desk.");
        });

        var stalled = await Order("order-7").PlaceAsync("desk", renews: false);

        Console.WriteLine($"order-7: {stalled}. order-8: {next}. Desks left: {await CountAsync("desk")}.");
    }

    /// <param name="addSilo">Starts another silo, to which the rebalancer then moves grains.</param>
    public async Task CheckOutWhileGrainsMoveAsync(Func<Task> addSilo)
    {
        Console.WriteLine("\n3. 200 checkouts each hold a lock across three calls, while the rebalancer moves them.");
        var checkouts = Enumerable.Range(1, 200).Select(n => grains.GetGrain<ICheckoutGrain>($"{n}")).ToList();
        await Task.WhenAll(checkouts.Select(checkout => checkout.BeginAsync()));
        var before = await Task.WhenAll(checkouts.Select(checkout => checkout.WhereAsync()));

        await addSilo();
        var moved = 0;
        for (var second = 0; second < Wait.TotalSeconds && moved == 0; second++)
        {
            await Task.Delay(TimeSpan.FromSeconds(1));
            var now = await Task.WhenAll(checkouts.Select(checkout => checkout.WhereAsync()));
            moved = before.Zip(now).Count(silos => silos.First != silos.Second);
        }

        var kept = await Task.WhenAll(
            checkouts.Select(async checkout => await checkout.PayAsync() && await checkout.ConfirmAsync()));
        Console.WriteLine($"Checkouts moved: {moved}. Locks lost: {kept.Count(wasHeld => !wasHeld)} of 200.");
    }

    private IOrderGrain Order(string id) => grains.GetGrain<IOrderGrain>(id);

    /// <summary>A client takes a lock just as a grain does.</summary>
    private async Task StockAsync(string item, int count)
    {
        await using var handle = await grains.GetGrain<ILockGrain>($"stock/{item}").AcquireAsync(Wait);
        if (!await grains.GetGrain<IStockGrain>(item).TryWriteAsync(count, handle.FencingToken))
        {
            throw new InvalidOperationException($"The lock of {item} was lost before its stock was written.");
        }
    }

    private async Task<int> CountAsync(string item)
    {
        await using var handle = await grains.GetGrain<ILockGrain>($"stock/{item}").AcquireAsync(Wait);
        return await grains.GetGrain<IStockGrain>(item).ReadAsync(handle.FencingToken);
    }
}

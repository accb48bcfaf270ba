namespace LockActors.Samples.Orleans;

/// <summary>The stock of one item. A read and a later write are two calls, so the grain's single-threading does not
/// keep other orders from coming between them. The lock does.</summary>
internal interface IStockGrain : IGrainWithStringKey
{
    /// <summary>Returns the count. From now on, writes with a lower fencing token are refused.</summary>
    Task<int> ReadAsync(FencingToken fencingToken);

    /// <summary>Sets the count, or returns false if the fencing token is stale.</summary>
    Task<bool> TryWriteAsync(int count, FencingToken fencingToken);
}

[GenerateSerializer]
internal sealed class Stock
{
    [Id(0)]
    public int Count { get; set; }

    /// <summary>The highest fencing token seen. It is stored with the count, so it survives the activation.</summary>
    [Id(1)]
    public FencingToken Highest { get; set; }
}

internal sealed class StockGrain : Grain<Stock>, IStockGrain
{
    public async Task<int> ReadAsync(FencingToken fencingToken)
    {
        // A read raises the token too: otherwise a stale lock holder could still write between this read and its write.
        if (fencingToken > State.Highest)
        {
            State.Highest = fencingToken;
            await WriteStateAsync();
        }

        return State.Count;
    }

    public async Task<bool> TryWriteAsync(int count, FencingToken fencingToken)
    {
        if (fencingToken < State.Highest)
        {
            Console.WriteLine($"  The stock refuses fencing token {fencingToken}: it has seen {State.Highest}.");
            return false;
        }

        State.Count = count;
        State.Highest = fencingToken;
        await WriteStateAsync();
        return true;
    }
}

using StackExchange.Redis;

namespace LockActors.Redis.Recipes;

/// <summary>The common implementation of fenced and timestamped writes: a value that is stored with a sequence
/// number.</summary>
internal static class OrderedWrites
{
    public static async Task<OrderedWriteResult> WriteAsync(
        IDatabase database, string key, string value, long order, TimeSpan? ttl, bool again)
    {
        var result = (long[])(await database.RunAsync(
            RecipeScripts.OrderedWrite,
            [key],
            order,
            value,
            RecipeScripts.Milliseconds(ttl),
            again ? 1 : 0).ConfigureAwait(false))!;
        return new OrderedWriteResult(result[0] == 1, result[1]);
    }

    public static async Task<string?> ReadAsync(IDatabase database, string key) =>
        await database.HashGetAsync(key, "value").ConfigureAwait(false);
}

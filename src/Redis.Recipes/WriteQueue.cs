using LockActors.Client;
using Microsoft.Extensions.Logging;
using StackExchange.Redis;

namespace LockActors.Redis.Recipes;

/// <summary>A FIFO queue of writes in Redis, which the holder of a lock applies one at a time. Clients that only
/// enqueue never wait for the lock.</summary>
/// <remarks>Delivery is at least once, because an entry is removed after it has been applied. The lock's fencing token
/// keeps a stale holder from removing entries.</remarks>
/// <param name="database">The Redis database for the queue.</param>
/// <param name="name">The name of the queue.</param>
/// <param name="maxLength">The maximum number of entries. Default: 100,000; range: 1 to 10,000,000.</param>
public sealed class WriteQueue(IDatabase database, string name, int maxLength = 100_000)
{
    private const int HighestMaxLength = 10_000_000;

    private readonly RedisKey[] _keys = [$"{{queue:{name}}}", $"{{queue:{name}}}:state"];
    private readonly int _maxLength = maxLength is >= 1 and <= HighestMaxLength
        ? maxLength
        : throw new ArgumentOutOfRangeException(
            nameof(maxLength), $"maxLength is {maxLength}; it must be 1 to {HighestMaxLength}.");

    /// <summary>The logger for a callback that its caller's thread does not start in time. Default: none, in which case
    /// such warnings go to <see cref="System.Diagnostics.Trace"/>.</summary>
    public ILogger? Log { get; init; }

    /// <summary>Appends a write to the queue.</summary>
    /// <param name="write">The write, in a format that the applying code understands.</param>
    /// <returns>The write's sequence number, starting at 1, or null if the queue is full.</returns>
    public async Task<long?> EnqueueAsync(string write)
    {
        var number = (
            long)await database.RunAsync(RecipeScripts.Enqueue, _keys, write, _maxLength).ConfigureAwait(false);
        return number > 0 ? number : null;
    }

    /// <summary>Applies the queued writes in order, until the queue is empty or a holder with a higher token has
    /// started.</summary>
    /// <param name="token">The fencing token of the held lock.</param>
    /// <param name="apply">Applies one write. If it throws, the write stays at the head of the queue.</param>
    /// <param name="cancellationToken">Stops between two writes. Pass the handle's <c>LostToken</c>.</param>
    /// <returns>The number of writes that were applied and removed.</returns>
    public async Task<int> DrainAsync(
        FencingToken token,
        Func<long, string, CancellationToken, Task> apply,
        CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(apply);
        var caller = new CallerScheduler(Log);
        for (var applied = 0; ; applied++)
        {
            cancellationToken.ThrowIfCancellationRequested();
            var first = (RedisResult[])(await database.RunAsync(RecipeScripts.Peek, _keys, token.Value)
                .ConfigureAwait(false))!;
            if ((long)first[0] != 1)
            {
                return applied;
            }

            var entry = (string)first[1]!;
            var at = entry.IndexOf('|', StringComparison.Ordinal);
            var number = long.Parse(entry.AsSpan(0, at), System.Globalization.CultureInfo.InvariantCulture);
            await caller.RunAsync(() => apply(number, entry[(at + 1)..], cancellationToken)).ConfigureAwait(false);
            if ((long)await database.RunAsync(RecipeScripts.Take, _keys, token.Value, entry).ConfigureAwait(false) != 1)
            {
                return applied;
            }
        }
    }
}

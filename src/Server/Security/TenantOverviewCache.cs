using LockActors.Wire;

namespace LockActors.Server.Security;

/// <summary>Counts the held locks and waiters under an API key's prefixes. Counting reads every such lock, so the
/// result is cached for a second for all clients of that key.</summary>
internal sealed class TenantOverviewCache(ILockService service, TimeProvider time)
{
    private static readonly TimeSpan Fresh = TimeSpan.FromSeconds(1);

    private readonly Lock _gate = new();
    private readonly Dictionary<string, (TimeSpan Asked, Task<OverviewAnswer> Answer)> _counts =
        new(StringComparer.Ordinal);

    public Task<OverviewAnswer> OfAsync(ApiKeyEntry caller, CancellationToken cancellationToken)
    {
        var name = ApiKeyIdentityComparer.Of(caller);
        lock (_gate)
        {
            var now = time.Monotonic();
            if (!_counts.TryGetValue(name, out var known)
                || (known.Answer.IsCompleted && (now - known.Asked >= Fresh || known.Answer.IsFaulted)))
            {
                // The count is shared by concurrent callers, so it is not cancelled with the first one.
                known = (now, Task.Run(() => CountAsync(caller), CancellationToken.None).Observed());
                _counts[name] = known;
            }

            return known.Answer.WaitAsync(cancellationToken);
        }
    }

    private async Task<OverviewAnswer> CountAsync(ApiKeyEntry caller)
    {
        var held = 0;
        var waiting = 0;
        var contended = 0;
        var unreachable = new SortedSet<string>(StringComparer.Ordinal);
        await foreach (var page in service.PagesAsync(caller, CancellationToken.None).ConfigureAwait(false))
        {
            held += page.Locks.Count(static found => found.Holder is not null);
            waiting += page.Locks.Sum(static found => found.WaiterCount);
            contended += page.Locks.Count(static found => found.WaiterCount > 0);
            unreachable.UnionWith(page.Unreachable);
        }

        return new OverviewAnswer
        {
            At = time.GetUtcNow(),
            Prefixes = caller.Prefixes,
            Held = held,
            Waiting = waiting,
            Contended = contended,
            Unreachable = unreachable.Count == 0 ? null : TenantRedaction.Hide(unreachable),
        };
    }
}

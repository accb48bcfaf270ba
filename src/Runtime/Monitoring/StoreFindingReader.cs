using LockActors.Monitoring;

namespace LockActors;

/// <summary>Reads the findings of the store of a lock service, which need not have any.</summary>
internal static class StoreFindingReader
{
    /// <summary>Well below the default timeout of a Kubernetes probe, which is 1 s.</summary>
    private static readonly TimeSpan HealthTimeout = TimeSpan.FromMilliseconds(500);

    /// <inheritdoc cref="IHasStoreFindings.ReadFindingsAsync"/>
    public static ValueTask<IReadOnlyList<StoreFinding>?> ReadStoreFindingsAsync(
        this ILockService service, CancellationToken cancellationToken) =>
        service.Find<IHasStoreFindings>()?.ReadFindingsAsync(cancellationToken) ?? default;

    /// <summary>Reads the warnings and errors for a health check, errors first. It returns none after a failure or a
    /// timeout, because the store check must never make a working service unhealthy.</summary>
    public static async Task<IReadOnlyList<StoreFinding>> ReadProblemsAsync(
        ILockService service, CancellationToken cancellationToken)
    {
        try
        {
            using var timeout = new CancellationTokenSource(HealthTimeout, TimeProvider.System);
            using var either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
            var findings = await service.ReadStoreFindingsAsync(either.Token).ConfigureAwait(false) ?? [];
            return [.. findings.Where(static one => one.IsProblem()).OrderByDescending(static one => one.Level)];
        }
        catch (Exception error) when (error is not OutOfMemoryException)
        {
            return [];
        }
    }
}

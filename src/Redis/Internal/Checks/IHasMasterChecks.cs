using LockActors.Monitoring;

namespace LockActors.Redis;

/// <summary>A Redis lease store, whose findings are those of its masters.</summary>
internal interface IHasMasterChecks : IHasStoreFindings
{
    /// <summary>Short, so that one unresponsive master does not make a health probe time out.</summary>
    private static readonly TimeSpan UsualWait = TimeSpan.FromMilliseconds(250);

    /// <summary>Checks every master.</summary>
    /// <param name="wait">How long to wait for a master before its previous findings are returned.</param>
    Task<IReadOnlyList<StoreFinding>> CheckMastersAsync(TimeSpan wait);

    async ValueTask<IReadOnlyList<StoreFinding>?> IHasStoreFindings.ReadFindingsAsync(
        CancellationToken cancellationToken) =>
        await CheckMastersAsync(UsualWait).WaitAsync(cancellationToken).ConfigureAwait(false);
}

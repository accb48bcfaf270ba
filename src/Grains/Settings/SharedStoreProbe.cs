using LockActors.Actors;
using LockActors.Contracts;
using LockActors.Engine;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;

namespace LockActors.Grains;

/// <summary>Finds out whether another silo uses the same store: this silo writes a lease, and the other looks for it.
/// </summary>
/// <remarks>Addresses cannot show that. One store has many, and <c>localhost</c> is another store on each machine.
/// </remarks>
internal sealed class SharedStoreProbe(
    IOptions<LockGrainOptions> options,
    ILocalSiloDetails silo,
    ILoggerFactory logs,
    [FromKeyedServices(TimeProviderNames.Grains)] TimeProvider time) : IDisposable
{
    /// <summary>The pauses between writes that the store does not take. They stay short, because no standby serves
    /// before the comparison, and the first writes to a new Redis fail in its grace period.</summary>
    private static readonly RetryBackoff WriteBackoff = new(TimeSpan.FromMilliseconds(500), TimeSpan.FromSeconds(1));

    /// <summary>A store takes one call for a key at a time.</summary>
    private readonly SemaphoreSlim _turn = new(1);

    /// <summary>Listings omit this prefix. A restarted silo reuses its key, because grain storage keeps every row.
    /// </summary>
    private readonly LockKey _key = LockKey.Parse($"{LockKey.SiloProbePrefix}{silo.SiloAddress.Endpoint}");

    /// <summary>Every probe has the same id, so a lease that a failed call has left does not block the next one.
    /// </summary>
    private readonly LeaseId _lease = LeaseId.New();

    private FencingToken _fence;
    private bool _hasLoggedForbidden;

    private ILeaseStore Store => options.Value.Store;

    /// <summary>Looks for a lease on each master of a store.</summary>
    public static async Task<LeaseSighting> FindAsync(ILeaseStore store, LockKey key, LeaseId lease)
    {
        var found = store.Find<IHasQuorum>() is { } quorum
            ? await quorum.FindOnMastersAsync(key, lease).ConfigureAwait(false)
            : [await store.LoadAsync(key).ConfigureAwait(false) is { IsKnown: true } state
                ? state.Lease?.Lease == lease
                : null];
        return new(found.Length, found.Count(static has => has == true), found.Count(static has => has == false));
    }

    /// <param name="find">Has the other silo look for a lease.</param>
    /// <returns>Null if too few masters answered to tell, or if the store forbids the test lease.</returns>
    public async Task<bool?> IsSharedAsync(
        Func<LockKey, LeaseId, Task<LeaseSighting?>> find, CancellationToken cancellationToken)
    {
        await _turn.WaitAsync(cancellationToken).ConfigureAwait(false);
        try
        {
            if (await PlaceAsync(cancellationToken).ConfigureAwait(false) is not { } lease)
            {
                return null;
            }

            try
            {
                return await CompareAsync(lease.Lease, find).ConfigureAwait(false);
            }
            finally
            {
                await Store.RemoveAsync(_key, lease with { Verb = StoreVerb.Remove }).ConfigureAwait(false);
            }
        }
        finally
        {
            _turn.Release();
        }
    }

    public void Dispose() => _turn.Dispose();

    /// <summary>Writes a test lease until the store takes it. The probes of other silos wait for their turn meanwhile,
    /// so the number of silos does not multiply the writes.</summary>
    /// <returns>Null if the store forbids it.</returns>
    private async Task<StoreEffect?> PlaceAsync(CancellationToken cancellationToken)
    {
        for (var attempt = 0; ; attempt++)
        {
            var lease = NewLease();
            var placed = await Store.PlaceAsync(_key, lease).ConfigureAwait(false);
            if (placed.Outcome == StoreOutcome.Done)
            {
                return lease;
            }

            _fence = placed.Refusal.Fence;
            if (placed.Cause?.Contains("NOPERM", StringComparison.Ordinal) == true)
            {
                LogForbiddenOnce(placed.Cause);
                return null;
            }

            await Task.Delay(WriteBackoff.Pause(attempt, left: TimeSpan.MaxValue)!.Value, time, cancellationToken)
                .ConfigureAwait(false);
        }
    }

    private async Task<bool?> CompareAsync(LeaseId lease, Func<LockKey, LeaseId, Task<LeaseSighting?>> find)
    {
        // Only a master that has the lease before and afterwards must have shown it to the other silo.
        var before = await FindAsync(Store, _key, lease).ConfigureAwait(false);
        var theirs = await find(_key, lease).ConfigureAwait(false);
        var after = await FindAsync(Store, _key, lease).ConfigureAwait(false);
        var doubtful = before.Masters - Math.Min(before.With, after.With);
        return theirs switch
        {
            null => null,
            { Masters: > 1 } when before.Masters > 1 && before.Masters != theirs.Masters => false,
            _ when theirs.Without > doubtful => false,
            _ => theirs.With == theirs.Masters ? true : null,
        };
    }

    /// <summary>Probing continues afterwards, because an operator may extend the user's permissions.</summary>
    private void LogForbiddenOnce(string cause)
    {
        if (!_hasLoggedForbidden)
        {
            _hasLoggedForbidden = true;
            var keys = $"{Store.Find<IHasKeyPrefix>()?.KeyPrefix ?? "<KeyPrefix>"}{LockKey.HealthProbe}*";
            logs.CreateLogger("LockActors.Grains").StoreProbeForbidden($"~{keys} ~{{{keys}", cause);
        }
    }

    private StoreEffect NewLease() => new()
    {
        Verb = StoreVerb.Place,
        Lease = _lease,
        OldLeftAtMost = TimeSpan.MaxValue,
        Token = _fence = new(Math.Max(time.UnixMicroseconds(), _fence.Value + 1)),
        TokenBlock = 1,
        Ttl = new[] { LockRequest.DefaultTtl, options.Value.Limits.MaxTtl }.Min(),
        Request = RequestId.New(),
    };
}

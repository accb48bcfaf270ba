using System.Collections.Concurrent;
using LockActors.Contracts;

namespace LockActors.Client.Orleans;

/// <summary>Steers renewals around a gateway that hangs or sheds load, in a cluster with silos of release 0.9 or
/// earlier, which relay no calls. It also applies while a silent silo has no standbys. Orleans sends all messages
/// for one grain through the same gateway, so the only way to another gateway is another grain: one of several renewal
/// grains.</summary>
internal sealed class RenewalDetours(TimeProvider time)
{
    private const int RenewalGrains = 16;

    private readonly SuspendableFeature _hosted = new(time);

    // A route whose gateway has shed a renewal is avoided for a minute.
    private readonly SuspendableFeature _direct = new(time);
    private readonly SuspendableFeature[] _detours =
        [.. Enumerable.Range(0, RenewalGrains).Select(_ => new SuspendableFeature(time))];

    /// <summary>Leases with a direct renewal in flight to their lock grain.</summary>
    private readonly ConcurrentDictionary<LeaseId, bool> _unanswered = new();

    /// <summary>False if no silo has the renewal grain, because the cluster runs an earlier release.</summary>
    public bool HasRenewalGrains => _hosted.IsAvailable;

    /// <summary>Renews one lease at its lock grain, or in a batch of its own if that route is in doubt.</summary>
    public async ValueTask<RenewResult> SendAsync(
        LeaseId lease, Func<ValueTask<RenewResult>> atLockGrain, Func<Task<RenewResult[]?>> inBatch)
    {
        if (HasRenewalGrains && (_unanswered.ContainsKey(lease) || !_direct.IsAvailable)
            && await inBatch().ConfigureAwait(false) is [{ WasFiltered: false } result])
        {
            return result;
        }

        _unanswered[lease] = true;
        try
        {
            return await atLockGrain().ConfigureAwait(false);
        }
        catch (GatewayTooBusyException)
        {
            _direct.Suspend();
            throw;
        }
        finally
        {
            _unanswered.TryRemove(lease, out _);
        }
    }

    /// <summary>Calls a renewal grain whose gateway has not shed a call lately.</summary>
    /// <returns>Null if the cluster has no such grain.</returns>
    public async Task<RenewResult[]?> CallRenewalGrainAsync(
        Func<int, ILockRenewalGrain> grainOf, Func<ILockRenewalGrain, ValueTask<RenewResult[]>> call)
    {
        var number = Choose();
        ILockRenewalGrain? grain = null;
        try
        {
            grain = grainOf(number);
            return await call(grain).ConfigureAwait(false);
        }
        catch (ArgumentException) when (grain is null)
        {
            _hosted.Suspend();
            return null;
        }
        catch (GatewayTooBusyException)
        {
            _detours[number].Suspend();
            throw;
        }
    }

    /// <summary>Chooses at random, so that a retry probably misses a gateway that hangs.</summary>
    private int Choose()
    {
        int[] open = [.. Enumerable.Range(0, RenewalGrains).Where(number => _detours[number].IsAvailable)];
        return open.Length > 0 ? open[Random.Shared.Next(open.Length)] : Random.Shared.Next(RenewalGrains);
    }
}

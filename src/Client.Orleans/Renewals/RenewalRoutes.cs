using System.Collections.Concurrent;
using LockActors.Contracts;

namespace LockActors.Client.Orleans;

/// <summary>Steers renewals around a gateway that hangs or sheds load. Orleans sends all messages for one grain through
/// the same gateway, so the only way to another gateway is another grain: one of several renewal grains.</summary>
/// <remarks>The <see cref="LockRouter"/> avoids only a silent gateway, and only in a cluster with standbys.</remarks>
internal sealed class RenewalRoutes(OrleansTransport transport, TimeProvider time)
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

    /// <summary>Renews one lease in the current context: at its lock grain, unless that route is in doubt.</summary>
    public async ValueTask<RenewResult> SendAsync(ILockGrain grain, LeaseRenewal renewal)
    {
        var resume = renewal.Resume is null ? null : ResumeEncoding.EntriesOf(renewal.Resume);
        if (HasRenewalGrains && (_unanswered.ContainsKey(renewal.Lease) || !_direct.IsAvailable)
            && await SendBatchAsync([CallOf(renewal, resume ?? ContextEntries.Capture(), time.Monotonic())])
                .ConfigureAwait(false) is [{ WasFiltered: false } result])
        {
            return result;
        }

        ContextEntries.Add(resume);
        _unanswered[renewal.Lease] = true;
        try
        {
            return await grain.RenewAsync(renewal.Lease.ToBits(), renewal.Ttl).ConfigureAwait(false);
        }
        catch (GatewayTooBusyException)
        {
            _direct.Suspend();
            throw;
        }
        finally
        {
            _unanswered.TryRemove(renewal.Lease, out _);
        }
    }

    /// <summary>Calls a renewal grain in the current context. Only an outage is thrown.</summary>
    /// <param name="silo">The silo that probably serves the locks.</param>
    /// <returns>Null if the cluster has no such grain, or if a call filter may have rejected the call.</returns>
    public async Task<RenewResult[]?> SendBatchAsync(RenewCall[] calls, string? silo = null)
    {
        var number = Choose();
        ILockRenewalGrain? grain = null;
        try
        {
            grain = transport.RenewalGrain(number);
            return transport.RouterOf(grain) is { } router
                ? await router.RenewManyAsync(grain, calls, silo).ConfigureAwait(false)
                : await grain.RenewManyAsync(calls).ConfigureAwait(false);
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
        catch (Exception error) when (!GrainCallErrors.IsOutage(error))
        {
            return null;
        }
    }

    public static RenewCall CallOf(LeaseRenewal renewal, Dictionary<string, object>? entries, TimeSpan now) => new()
    {
        Key = renewal.Key.Value,
        LeaseId = renewal.Lease.ToBits(),
        Ttl = renewal.Ttl,
        Context = entries,
        ValidFor = renewal.ValidUntil - now,
    };

    /// <summary>Chooses at random, so that a retry probably misses a gateway that hangs.</summary>
    private int Choose()
    {
        int[] open = [.. Enumerable.Range(0, RenewalGrains).Where(number => _detours[number].IsAvailable)];
        return open.Length > 0 ? open[Random.Shared.Next(open.Length)] : Random.Shared.Next(RenewalGrains);
    }
}

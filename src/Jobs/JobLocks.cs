using LockActors.Client;

namespace LockActors.Jobs;

/// <summary>Acquires a job's locks, including the markers that record the start and end of a run, with fixed options
/// that override its client's defaults.</summary>
internal sealed class JobLocks(JobDefinition job, ILockClient client)
{
    private static readonly TimeSpan ShortestRunTtl = TimeSpan.FromSeconds(5);

    /// <summary>Outlasts a dead holder's lease with the default TTL, and is below the alert on long waits.</summary>
    private static readonly TimeSpan LongestWait = TimeSpan.FromSeconds(45);

    private static readonly AcquireOptions Alone = new()
    {
        Mode = LockMode.Exclusive,
        Renewal = Renewal.Auto,
        LossPolicy = LossPolicy.Cancel,
        MinHold = TimeSpan.Zero,
        KeepIdle = TimeSpan.Zero,
    };

    /// <summary>Once the service has rejected the TTL of a run, the client chooses it.</summary>
    private volatile bool _isRunTtlRejected;

    public ILockClient Client => client;

    /// <summary>The client's lock service; null for a custom implementation of the client.</summary>
    public ILockService? Service { get; } = client.Find<LockClient>()?.Service;

    /// <summary>Whether markers can be read directly. If not, <see cref="IsMarkedAsync"/> briefly acquires the lock,
    /// which only the holder of the turn lock may do.</summary>
    public bool CanRead => Service is not null;

    private TimeSpan ClientTtl => client.Find<LockClient>()?.Ttl ?? LockRequest.DefaultTtl;

    /// <summary>The TTL of the locks that are renewed during a run. It is short enough that a crash costs at most one
    /// further occurrence, and leaves time for a rerun. A TTL that the application has set is not
    /// shortened.</summary>
    public TimeSpan RunTtlOf(JobOccurrence occurrence)
    {
        if (_isRunTtlRejected || client.Find<LockClient>() is { HasGivenTtl: true })
        {
            return ClientTtl;
        }

        var ttl = (occurrence.Next - occurrence.Due) / 2;
        ttl = job.Options.RerunIfInterrupted ? Shorter(ttl, occurrence.MisfireThreshold / 3) : ttl;
        return Shorter(ClientTtl, ttl > ShortestRunTtl ? ttl : ShortestRunTtl);
    }

    /// <summary>How often another instance's run is polled, so that its done marker is not missed.</summary>
    public TimeSpan PollIntervalOf(JobOccurrence occurrence) => Shorter(RunTtlOf(occurrence), occurrence.Hold) / 3;

    /// <summary>Makes a trial acquire at startup, so that rejected options fail now rather than at the first
    /// occurrence.</summary>
    public async Task CheckAsync(CancellationToken stoppingToken)
    {
        var isChosen = job.Options is not { MinHold: null, MisfireThreshold: null };
        var options = isChosen ? Alone with { MinHold = job.Options.ShortestHold } : Alone;
        var key = $"{job.Key.Value}@start";
        if (await client.TryAcquireAsync(key, options, stoppingToken).ConfigureAwait(false) is { } handle)
        {
            await LockHandle.GiveBackAsync(handle).ConfigureAwait(false);
        }
    }

    /// <summary>Acquires a lock that is renewed until it is released, and expires quickly if this process
    /// crashes.</summary>
    public async Task<ILockHandle?> TryHoldAsync(
        LockKey key, JobOccurrence occurrence, ReentrancyScope scope, bool waits, CancellationToken cancellationToken)
    {
        while (true)
        {
            var ttl = RunTtlOf(occurrence);
            var options = Alone with
            {
                GivenTtl = _isRunTtlRejected ? null : ttl,
                Wait = waits ? Shorter(1.5 * ttl, LongestWait) : TimeSpan.Zero,
                MaxHold = job.Options.MaxHold,
                ReentrancyScope = scope,
            };
            try
            {
                return await client.TryAcquireAsync(key, options, cancellationToken).ConfigureAwait(false);
            }
            catch (LockRejectedException error)
                when (error.Violation.Field == TtlRejection.Field && options.GivenTtl is not null)
            {
                _isRunTtlRejected = true;
            }
        }
    }

    /// <summary>Sets a marker: a lock whose lease lasts for <see cref="JobOccurrence.Hold"/>, even after its handle is
    /// disposed or this process exits.</summary>
    public async Task<ILockHandle?> TryMarkAsync(LockKey key, JobOccurrence occurrence, ReentrancyScope scope)
    {
        while (true)
        {
            var options = Alone with { Ttl = occurrence.Hold, MinHold = occurrence.Hold, ReentrancyScope = scope };
            try
            {
                return await client.TryAcquireAsync(key, options).ConfigureAwait(false);
            }
            catch (LockRejectedException error) when (error.Violation.Field == TtlRejection.Field)
            {
                if (!occurrence.TryShortenHold())
                {
                    throw;
                }
            }
        }
    }

    public async Task<bool> IsMarkedAsync(LockKey key)
    {
        if (Service is not null)
        {
            var found = await Service.GetAsync(key).ConfigureAwait(false);
            return found.State is LockState.Held or LockState.HeldOutside or LockState.HeldOverlong;
        }

        if (await client.TryAcquireAsync(key, Alone).ConfigureAwait(false) is not { } handle)
        {
            return true;
        }

        await handle.DisposeAsync().ConfigureAwait(false);
        return false;
    }

    private static TimeSpan Shorter(TimeSpan first, TimeSpan second) => first < second ? first : second;
}

using LockActors.Client;

namespace LockActors.Simulation.Swarm;

/// <summary>One flow of work of an application: it takes the lock, uses the features that are on, and releases it.
/// </summary>
internal sealed class Flow(World world, Random random, FaultWindow window)
{
    /// <summary>The number of permits of the semaphore.</summary>
    private const int Limit = 3;

    /// <summary>The numbers from which all flows of a crowd draw their mode; null for any other flow.</summary>
    public Random? Crowd { get; init; }

    public async Task RunAsync()
    {
        if (world.Callers.Choose(random) is not { } caller)
        {
            return;
        }

        var options = DrawOptions(caller);

        // Hand-off and caching need a process that takes the lock again and again.
        var loops = Uses(Switch.Handoffs, 0.5) | Uses(Switch.Caching, 0.5);
        await Task.WhenAll(Enumerable.Range(0, loops ? random.Next(1, 4) : 1).Select(async _ =>
        {
            for (var left = loops ? random.Next(2, 7) : 1; left > 0; left--)
            {
                if (await caller.TryAcquireAsync(options, DrawCancellation()) is not { } held)
                {
                    return;
                }

                await (loops && left > 1 ? UseBrieflyAsync(held) : UseAsync(held, options));
            }
        }).ToList());
    }

    /// <summary>The number is drawn in any case, so that the rest of the flow stays if the switch is turned off.
    /// </summary>
    private bool Uses(Switch feature, double probability, Random? from = null) =>
        (from ?? random).Chance(probability) && world.Settings.Has(feature);

    private AcquireOptions DrawOptions(Caller caller)
    {
        var permits = Uses(Switch.Permits, 0.7, Crowd) && caller.MayShare;
        var upgrades = Uses(Switch.Upgrades, 0.4) && caller.Kind != CallerKind.Direct;
        var reads = Uses(Switch.Readers, 0.6, Crowd) && caller.MayShare;
        var options = new AcquireOptions
        {
            Mode = permits ? LockMode.Semaphore
                : upgrades ? LockMode.Upgradeable
                : reads ? LockMode.Shared
                : LockMode.Exclusive,
            Limit = permits ? Limit : 0,
            Permits = random.Chance(0.3) && permits ? 2 : 1,
            Ttl = Uses(Switch.ShortTtls, 0.6) ? random.Between(2, 8) : random.Between(12, 30),
            Wait = DrawWait(),
            DetectDeadlocks = false,
        };
        var hasScope = (Uses(Switch.NestedScopes, 0.7) | Uses(Switch.SharedScopes, 0.7)) && !permits && !upgrades;
        if (permits && world.Settings.Has(Switch.MixedLimits))
        {
            options = options with { Limit = random.Next(Limit - 1, Limit + 2), AllowMixedLimits = true };
        }

        return options with
        {
            ReentrancyScope = hasScope ? ReentrancyScope.New() : default,
            MinHold = random.Between(0.5, 10) * (Uses(Switch.MinHold, 0.4) ? 1 : 0),
            KeepIdle = random.Between(0.01, 4) * (Uses(Switch.Caching, 0.8) ? 1 : 0),
        };
    }

    private TimeSpan DrawWait() =>
        random.Chance(0.35) ? TimeSpan.Zero : random.Between(0.02, random.Chance(0.6) ? 4 : 18);

    private TimeSpan? DrawCancellation() => Uses(Switch.Cancellations, 0.3) ? random.Between(0, 2) : null;

    private async Task UseBrieflyAsync(HeldLock held)
    {
        await world.DelayAsync(random.Between(0, 0.005));
        await held.ReleaseAsync();
    }

    private async Task UseAsync(HeldLock held, AcquireOptions options)
    {
        var reentries = options.ReentrancyScope.IsNone ? 0 : random.Next(1, 4);
        var nested = Task.WhenAll(
            Enumerable.Range(0, reentries).Select(_ => ReenterAsync(held.Caller, options)).ToList());
        await WorkAsync();
        if (Uses(Switch.Queries, 0.5))
        {
            await held.Caller.QueryAsync();
        }

        if (options.Mode == LockMode.Upgradeable && !await held.TryUpgradeAsync(DrawWait() / 3, DrawCancellation()))
        {
            await AdmitAnotherReaderAsync(options);
        }

        await (Uses(Switch.SavedLocks, 0.6) && options.MinHold == TimeSpan.Zero && held is HeldHandle handle
            ? PassOnAsync(handle)
            : held.ReleaseAsync());
        await nested;
    }

    private Task WorkAsync() => Crowd is not null
        ? world.DelayAsync(random.Chance(0.4) ? random.Between(0, 0.5) : window.Duration + random.Between(4, 12))
        : DelayAsync(otherwise: random.Between(0, random.Chance(0.4) ? 1 : random.Chance(0.6) ? 6 : 25));

    /// <summary>Waits until a moment around the fault half of the time, unless that has passed.</summary>
    private Task DelayAsync(TimeSpan otherwise)
    {
        var untilFault = window.DrawMoment(random) - world.Simulator.Now;
        return world.DelayAsync(random.Chance(0.5) && untilFault > TimeSpan.Zero ? untilFault : otherwise);
    }

    private async Task ReenterAsync(Caller outer, AcquireOptions options)
    {
        await DelayAsync(otherwise: random.Between(0, 5));
        var caller = Uses(Switch.SharedScopes, 0.7) ? world.Callers.ChooseBeside(outer, random) : outer;
        if (await caller.TryAcquireAsync(options with { Wait = DrawWait() }, DrawCancellation()) is { } held)
        {
            await WorkAsync();
            await held.ReleaseAsync();
        }
    }

    /// <summary>A reader that has given up its upgrade must not keep other readers out.</summary>
    private async Task AdmitAnotherReaderAsync(AcquireOptions options)
    {
        if (random.Chance(0.5))
        {
            await world.DelayAsync(random.Between(5, 20));
            var reader = options with { Mode = LockMode.Shared, Wait = TimeSpan.Zero, MinHold = TimeSpan.Zero };
            if (world.Callers.Choose(random) is { MayShare: true } caller
                && await caller.TryAcquireAsync(reader) is { } held)
            {
                await held.ReleaseAsync();
            }
        }
    }

    /// <summary>Detaches a lock, and resumes it in any process: soon, around its expiry, or after its
    /// release.</summary>
    private async Task PassOnAsync(HeldHandle held)
    {
        if (await held.TryDetachAsync() is not { } saved)
        {
            await held.ReleaseAsync();
            return;
        }

        await world.DelayAsync(random.Between(0, 2) + (random.Chance(0.15) ? saved.Ttl * 0.95 : TimeSpan.Zero));

        // A resume does not name its hold, so a released hold of a scope counts as one that was resumed twice.
        var isResumedAgain = random.Chance(0.5) && held.Claim.Options.ReentrancyScope.IsNone;
        for (var attempts = isResumedAgain ? 2 : 1; attempts > 0; attempts--)
        {
            if (world.Callers.ChooseBeside(held.Caller, random) is ClientCaller caller
                && await caller.TryResumeAsync(saved, held.Claim) is { } resumed)
            {
                await WorkAsync();
                if (!await resumed.ReleaseAsync())
                {
                    // The release may still be under way, and would end the next handle's lock.
                    return;
                }
            }

            await world.DelayAsync(random.Between(0, 3));
        }
    }
}

namespace LockActors.Simulation.Swarm;

/// <summary>Injects the faults that strike once: one in each episode, and two that coincide with it or follow it.
/// </summary>
internal sealed class FaultInjector(World world)
{
    private (Node Process, Action Pause)? _atNextStoreCall;

    private Cluster Cluster => world.Cluster;

    private List<ServerAccess> Servers => world.Store.Servers;

    private TimeSpan Now => world.Simulator.Now;

    public async Task RunAsync(int episode, FaultWindow window)
    {
        var random = world.Settings.RandomOf($"faults {episode}");
        await world.DelayUntilAsync(() => window.Start);
        var first = Inject($"first fault {episode}", window.Duration, besides: null);
        await Task.WhenAll(
            InjectAsync(Switch.CoincidingFaults, window.Duration * (random.Chance(0.5) ? 0 : random.NextDouble())),
            InjectAsync(Switch.FaultsAfterRecovery, window.Duration + random.Between(-0.3, 1.5)));

        async Task InjectAsync(Switch occasion, TimeSpan delay)
        {
            var duration = FaultWindow.DrawDuration(random);
            if (random.Chance(0.8) && world.Settings.Has(occasion))
            {
                await world.DelayAsync(delay);
                Inject($"{occasion} {episode}", duration, besides: first);
            }
        }
    }

    /// <summary>Lets a pause begin while a store call is under way.</summary>
    public void OnStoreCall(Node process)
    {
        if (_atNextStoreCall is { } next && next.Process == process)
        {
            PauseNow();
        }
    }

    private void PauseNow()
    {
        var next = _atNextStoreCall;
        _atNextStoreCall = null;
        next?.Pause();
    }

    /// <param name="purpose">Selects the random numbers.</param>
    /// <param name="duration">How long the fault lasts.</param>
    /// <param name="besides">An earlier fault. Half of the time, this one strikes the store if that one has not, and
    /// the other way round.</param>
    /// <returns>The kind of the fault, or null if none is turned on.</returns>
    private Switch? Inject(string purpose, TimeSpan duration, Switch? besides)
    {
        var crosses = besides is not null && world.Settings.RandomOf(purpose).Chance(0.5);

        // Each kind has a fixed rank, so the choice stays if another kind is turned off.
        var kinds = world.Settings.Switches.Where(StrikesOnce)
            .Select(kind => (Kind: kind, Random: world.Settings.RandomOf($"{purpose} {kind}"))).ToList();
        if (kinds is [])
        {
            return null;
        }

        var (kind, random) = kinds.MaxBy(
            each => (crosses && StrikesStore(each.Kind) != StrikesStore(besides), each.Random.Next()));
        if (ChooseSilo(random) is { } silo)
        {
            Inject(kind, silo, random.OneOf(world.Callers.Running)?.Node, duration, random);
        }

        return kind;

        static bool StrikesStore(Switch? kind) => kind is Switch.StoreStalls or Switch.DataLoss or Switch.Failovers
            or Switch.MasterCuts or Switch.MasterRestarts;
    }

    /// <summary>Whether a switch is a fault of this class. A quorum has faults of one master instead of data losses.
    /// </summary>
    private bool StrikesOnce(Switch kind) => kind switch
    {
        Switch.MasterCuts or Switch.MasterRestarts => world.Settings.Store == StoreKind.Redlock,
        Switch.DataLoss or Switch.Failovers =>
            world.Settings.Store is not (StoreKind.Redlock or StoreKind.GrainStorage or StoreKind.LeaseFile),
        _ => kind is (>= Switch.SiloPauses and < Switch.LateMessages) or Switch.LookupStalls,
    };

    private SiloProcess? ChooseSilo(Random random) =>
        random.Chance(0.7) && Cluster.Directory.Host is { Node.IsGone: false } host
            ? host
            : random.OneOf(Cluster.Running);

    private void Inject(Switch kind, SiloProcess silo, Node? caller, TimeSpan duration, Random random)
    {
        var isCallerApart = caller is not null && !Cluster.Silos.Exists(each => each.Node == caller);
        switch (kind)
        {
            case Switch.SiloPauses when random.Chance(0.4):
                PauseNow();
                _atNextStoreCall = (silo.Node, () => Pause(silo, duration));
                world.Simulator.After(TimeSpan.FromSeconds(1), PauseNow);
                break;
            case Switch.SiloPauses:
                // The work that another fault has just started would otherwise run in a paused process.
                world.Simulator.After(TimeSpan.Zero, () => Pause(silo, duration));
                break;
            case Switch.SiloKills:
                Record(kind, Cluster.DetectionTime, silo.Node);
                world.End(silo.Node);
                world.Simulator.After(Cluster.DetectionTime, () => Cluster.DeclareDead(silo, TimeSpan.Zero));
                break;
            case Switch.Shutdowns:
                Record(kind, TimeSpan.FromSeconds(1), silo.Node);
                silo.Node.Run(() => world.Watch(silo.StopAsync()));
                break;
            case Switch.Deactivations:
                Record(kind, TimeSpan.FromSeconds(0.1), silo.Node);
                silo.Node.Run(() => silo.Catalog.DeactivateLock(DeactivationReasonCode.ActivationIdle));
                break;
            case Switch.CallerPauses when isCallerApart && !caller!.IsFrozen:
                Record(kind, duration, caller);
                caller.Freeze(duration);
                break;
            case Switch.CallerKills when isCallerApart:
                Record(kind, TimeSpan.Zero, caller);
                world.End(caller!);
                break;
            case Switch.SiloCuts:
                CutSilo(silo, duration, random);
                break;
            case Switch.CallerCuts when isCallerApart:
                Cut(kind, caller!, random.Chance(0.5) ? [silo] : Cluster.Silos, duration, random);
                break;
            case Switch.StoreCuts:
                var process = ChooseStoreUser(silo, random);
                Record(kind, duration, process);
                Servers.ForEach(server => server.Cut(process, duration));
                break;
            case Switch.LoadShedding:
                Record(kind, duration, silo.Node);
                silo.ShedsLoadUntil = Now + duration;
                break;
            case Switch.LookupStalls:
                Record(kind, duration, silo.Node);
                silo.Messages.StallLookups(until: Now + duration);
                break;
            case Switch.StoreStalls:
                Record(kind, duration / 3);
                Servers.ForEach(server => server.StallsUntil = Now + (duration / 3));
                break;
            case Switch.DataLoss or Switch.Failovers when world.Settings.Store != StoreKind.Own:
            case Switch.MasterRestarts:
                Restart(kind, random.Chance(0.5) ? TimeSpan.Zero : random.Between(0, 2), random);
                break;
            case Switch.MasterCuts:
                CutMaster(silo, duration, random);
                break;
            case Switch.ThirdPartyLocks when !Servers[0].IsDown:
                TakeFromOutside(duration / 3);
                break;
        }
    }

    private void Pause(SiloProcess silo, TimeSpan duration)
    {
        if (silo.Node is { IsFrozen: false, IsGone: false })
        {
            Record(Switch.SiloPauses, duration, silo.Node);
            world.Checker.OnPausing(silo.Node);
            silo.Node.Freeze(duration);
            silo.Node.Run(() => world.Trail?.Add($"{silo} RESUMES"));
            DeclareDeadIfSilentFor(silo, duration, learnsAfter: world.Simulator.Between(0.05, 1));
        }
    }

    private void CutSilo(SiloProcess silo, TimeSpan duration, Random random)
    {
        var others = Cluster.Running.Where(other => other != silo).ToList();
        if (others.Count > 1 && random.Chance(0.5))
        {
            Cut(Switch.SiloCuts, silo.Node, others, duration, random);
            DeclareDeadIfSilentFor(silo, duration, learnsAfter: random.Between(0.05, 3));
        }
        else if (random.OneOf(others) is { } other)
        {
            Cut(Switch.SiloCuts, silo.Node, [other], duration, random);
        }
    }

    private void DeclareDeadIfSilentFor(SiloProcess silo, TimeSpan silence, TimeSpan learnsAfter)
    {
        if (silence > Cluster.DetectionTime && Cluster.Running.Any(other => other != silo))
        {
            world.Simulator.After(Cluster.DetectionTime, () =>
            {
                var paused = silo.Node.IsFrozen ? silence - Cluster.DetectionTime : TimeSpan.Zero;
                world.Faults.Add(Switch.SiloKills, paused + learnsAfter, silo.Node);
                Cluster.DeclareDead(silo, learnsAfter);
            });
        }
    }

    private void Cut(Switch kind, Node process, List<SiloProcess> from, TimeSpan duration, Random random)
    {
        var drops = random.Chance(0.5);
        Record(kind, duration, process, from is [var only] ? only.Node : null);
        from.ForEach(silo => world.Network.Cut(process, silo.Node, duration, drops));
    }

    private Node ChooseStoreUser(SiloProcess silo, Random random) =>
        random.Chance(0.3) ? random.OneOf(world.Callers.Direct) ?? silo.Node : silo.Node;

    /// <summary>A quorum must work without one master, so the fault has no victim that it could excuse.</summary>
    private void CutMaster(SiloProcess silo, TimeSpan duration, Random random)
    {
        Record(Switch.MasterCuts, duration);
        if (random.Chance(0.5))
        {
            Servers[0].Cut(ChooseStoreUser(silo, random), duration);
        }
        else
        {
            Servers[0].StallsUntil = Now + duration;
        }
    }

    private void Restart(Switch kind, TimeSpan downtime, Random random)
    {
        Record(kind, downtime);
        world.Store.Restart(
            downtime, keepsOlderData: kind == Switch.MasterRestarts ? random.Chance(0.5) : kind == Switch.Failovers);
    }

    /// <summary>A third-party client knows no grace period, so it stays away from a store that may lose data.</summary>
    private void TakeFromOutside(TimeSpan ttl)
    {
        if (!world.Settings.Has(Switch.DataLoss) && !world.Settings.Has(Switch.Failovers)
            && world.Store.TakeFromOutside(ttl))
        {
            Record(Switch.ThirdPartyLocks, ttl);
            world.Checker.OnThirdPartyLock(ttl);
        }
    }

    private void Record(Switch kind, TimeSpan duration, Node? victim = null, Node? peer = null)
    {
        world.Trail?.Add($"FAULT {kind} {victim} {peer} for {duration.TotalSeconds:0.000} s");
        world.Faults.Add(kind, duration, victim, peer);
    }
}

namespace LockActors.Simulation.Restoring;

/// <summary>A client that takes one lock again and again, and renews it after a third of its TTL. Some are cut off from
/// all silos while they hold it, and rely on it for its whole validity.</summary>
internal sealed class LockUser(RestoreSimulation run, LockKey key)
{
    private static readonly TimeSpan Retry = TimeSpan.FromMilliseconds(700);

    private Simulator Simulator => run.Simulator;

    public async Task RunAsync()
    {
        while (true)
        {
            await run.DelayAsync(Simulator.Between(0.2, 3));
            var request = DrawRequest();
            var askedAt = Simulator.Now;
            if (await run.Grains.CallAsync(key, actor => actor.AcquireAsync(request)) is { Grant: { } grant })
            {
                var holding = new Holding(key, request.Mode, grant, Simulator.Now)
                {
                    ValidUntil = Drift.HolderDeadline(askedAt, grant.ValidFor),
                };
                run.Trail?.Add($"{key}: GRANTED {holding}");
                run.Checker.OnGranted(holding, askedAt);
                await HoldAsync(holding, request.Ttl);
            }
        }
    }

    private LockRequest DrawRequest()
    {
        var shares = Simulator.Chance(run.HasRivalRestores ? 0.6 : 0.3);
        var ttl = Simulator.Chance(0.5) ? run.LongestTtl : Simulator.Between(15, 30);
        var request = new LockRequest { Id = RequestId.New(), Ttl = ttl, Wait = TimeSpan.Zero };
        return (shares, run.HasScopesAndPermits) switch
        {
            (true, true) => request with { Mode = LockMode.Semaphore, Limit = RestoreChecker.PermitLimit },
            (true, false) => request with { Mode = LockMode.Shared },
            (false, true) => request with { ReentrancyScope = ReentrancyScope.New() },
            (false, false) => request,
        };
    }

    private async Task HoldAsync(Holding holding, TimeSpan ttl)
    {
        if (Simulator.Chance(0.15))
        {
            await run.DelayAsync(ttl);
            return;
        }

        var lease = holding.Grant.LeaseId;
        var end = Simulator.Now + Simulator.Between(0, Simulator.Chance(0.5) ? 3 : 40);
        for (var pause = ttl / 3; Simulator.Now + pause < end && Simulator.Now < holding.ValidUntil;)
        {
            await run.DelayAsync(pause);
            var askedAt = Simulator.Now;
            var reply = await run.Grains.CallAsync(key, actor => actor.RenewAsync(lease, ttl));
            run.Trail?.Add($"{key}: renewal of {holding}: {reply?.Outcome}");
            pause = reply?.Outcome == RenewOutcome.Renewed ? ttl / 3 : Retry;
            if (reply is { Outcome: RenewOutcome.Renewed } renewed && Simulator.Now < holding.ValidUntil)
            {
                holding.ValidUntil = Drift.HolderDeadline(askedAt, renewed.ValidFor);
            }
            else if (reply?.Outcome == RenewOutcome.Lost)
            {
                run.Checker.OnLost(holding);
                holding.ValidUntil = Simulator.Now;
            }
        }

        await run.DelayAsync(end > Simulator.Now ? end - Simulator.Now : default);
        holding.ValidUntil = TimeSpan.Zero;
        var released = await run.Grains.CallAsync(key, actor => actor.ReleaseAsync(lease));
        run.Trail?.Add($"{key}: release of {holding}: {released?.Outcome}");
    }
}

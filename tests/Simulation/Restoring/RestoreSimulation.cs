using LockActors.Simulation.Stores;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace LockActors.Simulation.Restoring;

/// <summary>Three silos on one Redis that loses its data just before, during or after a <see cref="SiloFault"/>.
/// </summary>
internal sealed class RestoreSimulation
{
    public const int FirstSeed = 400_000_001;

    /// <summary>From this seed on, the grains of a silo migrate as soon as its pause or its cut from Redis has ended.
    /// </summary>
    public const int FirstSeedWithOutdatedMigrations = 401_000_001;

    /// <summary>From this seed on, most callers read, and the data is lost just when a pause or a cut ends. With an
    /// even seed, the grains then migrate.</summary>
    public const int FirstSeedWithRivalRestores = 402_000_001;

    /// <summary>From this seed on, callers take permits instead of read locks, and exclusive locks have a re-entrancy
    /// scope.</summary>
    public const int FirstSeedWithScopesAndPermits = 403_000_001;

    public static readonly TimeSpan GracePeriod = RedisConnection.GracePeriodLength;
    public static readonly TimeSpan StoreLatency = TimeSpan.FromMilliseconds(2);

    private const int Keys = 5;
    private const int Episodes = 3;

    /// <summary>The grace period, the polls that begin and end it, and the retries of an acquire.</summary>
    private static readonly TimeSpan ShortOutage = GracePeriod + TimeSpan.FromSeconds(2);

    private readonly bool _migratesAfterSilence;
    private int _probes;

    public RestoreSimulation(int seed, bool hasTrail)
    {
        Simulator = new(seed);
        HasRivalRestores = seed >= FirstSeedWithRivalRestores;
        HasScopesAndPermits = seed >= FirstSeedWithScopesAndPermits;
        _migratesAfterSilence = HasRivalRestores ? seed % 2 == 0 : seed >= FirstSeedWithOutdatedMigrations;
        SharedRandom.Seed(new(seed));
        TrueTime = new(Simulator, Simulator.NewClock(0, TimeSpan.Zero), "true time");
        Trail = hasTrail ? new(Simulator, mostLines: int.MaxValue) : null;
        Checker = new(Simulator, Trail);
        Redis = new(Simulator, Trail, new());
        Grains = new(this);
        HasStandbys = Simulator.Chance(0.8);
        LongestTtl = Simulator.Chance(0.3) ? Simulator.Between(31, 70) : LockRequest.DefaultTtl;
    }

    public Simulator Simulator { get; }

    public Node TrueTime { get; }

    public Trail? Trail { get; }

    public ILogger Log { get; } = NullLogger.Instance;

    public RestoreChecker Checker { get; }

    public ModelRedis Redis { get; }

    public ModelDirectory Grains { get; }

    public List<RestoringSilo> Silos { get; } = [];

    public bool HasStandbys { get; }

    public bool HasRivalRestores { get; }

    public bool HasScopesAndPermits { get; }

    public TimeSpan LongestTtl { get; }

    public IEnumerable<RestoringSilo> Responsive =>
        Silos.Where(static silo => silo is { Status: SiloStatus.Active, IsFailing: false });

    /// <summary>The longest TTL with its rounding and the margins of a claim and of the clocks.</summary>
    private TimeSpan LongOutage => (LongestTtl * 1.05) + ShortOutage
        + (LongestTtl > LockRequest.DefaultTtl ? LockActors.Grains.LongLeaseBound.Rounding : default);

    /// <returns>What went wrong first, or null.</returns>
    public async Task<string?> RunAsync()
    {
        var episodes = Task.CompletedTask;
        Simulator.After(TimeSpan.Zero, () => Watch(episodes = RunEpisodesAsync()));
        Simulator.RunNext(Simulator.Now);
        await QuietPool.RunAsync(
            () => !episodes.IsCompleted && Checker.Finding is null && Simulator.RunNext(TimeSpan.MaxValue));
        Silos.ForEach(static silo => silo.Table.Dispose());
        return Checker.Finding;
    }

    public Task DelayAsync(TimeSpan span) => Task.Delay(span, TrueTime);

    public void Watch(Task work) => BackgroundWork.Watch(work, error => Checker.Report($"{error}"));

    /// <summary>Sends a call from one process to another. It fails if no answer arrives in time.</summary>
    public Task<T> CallAsync<T>(Node from, Node to, TimeSpan timeout, Func<Task<T>> call)
    {
        var answer = new TaskCompletionSource<T>();
        from.After(timeout, () => answer.TrySetException(new TimeoutException()));
        to.After(Latency(), () => Watch(ServeAsync()));
        return answer.Task;

        async Task ServeAsync()
        {
            var result = await call();
            from.After(Latency(), () => answer.TrySetResult(result));
        }

        TimeSpan Latency() => Simulator.Between(0.0002, 0.002);
    }

    private async Task RunEpisodesAsync()
    {
        while (Silos.Count < 3)
        {
            Silos.Add(new(this, Silos.Count + 1));
        }

        await RequireGrantAsync("a new cluster", ShortOutage);
        for (var user = 0; user < (HasRivalRestores ? 3 : 2) * Keys; user++)
        {
            Watch(new LockUser(this, $"key{user % Keys}").RunAsync());
        }

        var wasQuiet = true;
        for (var episode = 0; episode < Episodes; episode++)
        {
            await DelayAsync(Simulator.Between(3, 15));
            if (HasRivalRestores)
            {
                await LoseDataAtEndOfSilenceAsync();
                continue;
            }

            var fault = Simulator.Random.GetItems(Enum.GetValues<SiloFault>(), 1)[0];
            var lossAfter = Simulator.Between(0, Simulator.Chance(0.6) ? 6 : 25);
            var isShort = wasQuiet && fault is SiloFault.None or SiloFault.Rebalance;
            await Task.WhenAll(InjectAsync(fault), LoseDataAsync(lossAfter, isShort ? ShortOutage : LongOutage));
            wasQuiet = isShort;
        }

        await DelayAsync(LongestTtl);
    }

    private Task LoseDataAtEndOfSilenceAsync()
    {
        var fault = Simulator.Chance(0.5) ? SiloFault.Pause : SiloFault.CutFromRedis;
        var length = Simulator.Between(1, 10);
        return Task.WhenAll(InjectAsync(fault, length), LoseDataAsync(length + Simulator.Between(0, 1.5), LongOutage));
    }

    private async Task LoseDataAsync(TimeSpan after, TimeSpan longestOutage)
    {
        await DelayAsync(after);
        Trail?.Add("REDIS GOES DOWN");
        Redis.IsDown = true;
        await DelayAsync(Simulator.Between(0, Simulator.Chance(0.5) ? 0 : 2));
        Trail?.Add("REDIS RESTARTS EMPTY");
        Redis.RestartEmpty();
        await RequireGrantAsync("a data loss", longestOutage);
    }

    /// <summary>Asks a silo that works for a free key until it is granted.</summary>
    private async Task RequireGrantAsync(string cause, TimeSpan within)
    {
        for (var end = Simulator.Now + within; Simulator.Now < end; await DelayAsync(TimeSpan.FromMilliseconds(200)))
        {
            var silo = Responsive.First();
            var key = LockKey.Parse($"free{_probes++}");
            var request = new LockRequest { Id = RequestId.New(), Ttl = TimeSpan.FromSeconds(1), Wait = default };
            var reply = CallAsync(
                TrueTime, silo.Node, GracePeriod, () => silo.GrainOf(key).AcquireAsync(request).AsTask());
            await ((Task)reply).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (reply.IsCompletedSuccessfully && (await reply).Grant is not null)
            {
                return;
            }
        }

        Checker.Report($"nothing is granted for {within.TotalSeconds:F1} s after {cause}");
    }

    private async Task InjectAsync(SiloFault fault, TimeSpan? duration = null)
    {
        await DelayAsync(TimeSpan.FromSeconds(1));
        var victim = Simulator.Random.GetItems(Responsive.ToArray(), 1)[0];
        var length = duration ?? Simulator.Between(1, Simulator.Chance(0.7) ? 6 : 20);
        Trail?.Add($"{fault} of {victim}, for {length.TotalSeconds:F1} s");
        switch (fault)
        {
            case SiloFault.Crash:
                victim.Node.Kill();
                Checker.LeasesEndangeredAt = Simulator.Now + StoreLatency;
                await DelayAsync(length);
                await ReplaceAsync(victim);
                break;
            case SiloFault.Pause:
                victim.Node.Freeze(length);
                victim.Node.Run(victim.Table.OnSilenceEnded);
                await DelayAsync(length);
                break;
            case SiloFault.CutFromRedis:
                victim.Link.IsCut = true;
                await DelayAsync(length);
                victim.Link.IsCut = false;
                victim.Table.OnSilenceEnded();
                break;
            case SiloFault.Rebalance:
                await Grains.MigrateFromAsync(victim, arrives: 0.7);
                break;
            case SiloFault.Shutdown or SiloFault.LongShutdown:
                await ShutDownAsync(victim, fault == SiloFault.LongShutdown ? length : default);
                break;
        }

        if (_migratesAfterSilence && fault is SiloFault.Pause or SiloFault.CutFromRedis)
        {
            victim.Node.Run(() => Watch(Grains.MigrateFromAsync(victim, arrives: 1)));
        }
    }

    private async Task ShutDownAsync(RestoringSilo silo, TimeSpan delay)
    {
        silo.Status = SiloStatus.ShuttingDown;
        silo.Table.IsLeaving = true;
        await Grains.MigrateFromAsync(silo, arrives: delay > TimeSpan.Zero ? 0.5 : 1);
        await DelayAsync(delay);
        await silo.Coordinator.StopAsync(CancellationToken.None);
        silo.Node.Kill();
        if (!silo.Table.FormerOwners.IsEmpty || silo.Table.Index.All().Any(static actor => actor.Restores(default)))
        {
            Checker.LeasesEndangeredAt = Simulator.Now;
        }

        await ReplaceAsync(silo);
    }

    private async Task ReplaceAsync(RestoringSilo silo)
    {
        Trail?.Add($"{silo} is dead");
        silo.Status = SiloStatus.Dead;
        await DelayAsync(Simulator.Between(0, 5));
        Silos.Add(new(this, Silos.Count + 1));
    }
}

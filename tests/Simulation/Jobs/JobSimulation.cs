using LockActors.Jobs;

namespace LockActors.Simulation.Jobs;

/// <summary>Three instances of an application with one job, over one lease store. Each has the code that ships, from
/// <c>AddLockedJob</c> to the actor. Every fifth seed injects no fault.</summary>
internal sealed class JobSimulation
{
    private const int Occurrences = 25;

    private static readonly int[] Intervals = [10, 20, 60, 300];

    private readonly JobHost[] _hosts;
    private readonly TimeSpan _lastDue;
    private int _lastHost;

    public JobSimulation(int seed)
    {
        Simulator = new Simulator(seed);
        SharedRandom.Seed(new Random(seed));
        IsHealthy = seed % 5 == 0;
        Interval = TimeSpan.FromSeconds(Intervals[Simulator.Random.Next(Intervals.Length)]);
        Options = new() { RerunIfInterrupted = Simulator.Chance(0.3) };

        // Claims are shortened for the first, and the second rejects the short TTL of a frequent job's lock.
        Limits = Simulator.Random.Next(6) switch
        {
            0 => new() { MaxTtl = TimeSpan.FromSeconds(40) },
            1 => new() { MinTtl = TimeSpan.FromSeconds(15) },
            _ => LockLimits.Default,
        };
        Store = new JobStore(Simulator);
        Ledger = new JobLedger(this);
        _lastDue = Occurrences * Interval;
        _hosts = [NewHost(), NewHost(), NewHost()];
        for (var due = Interval; due <= _lastDue && !IsHealthy; due += Interval)
        {
            // Most faults come where they can do harm: while the occurrence is claimed, or runs.
            var delay = Simulator.Chance(0.4) ? Simulator.Between(-0.02, 0.25) : Simulator.Between(-4, 6);
            Simulator.After(due + delay - Simulator.Now, DoHarm);
        }
    }

    public Simulator Simulator { get; }

    public bool IsHealthy { get; }

    public TimeSpan Interval { get; }

    public LockedJobOptions Options { get; }

    public LockLimits Limits { get; }

    public JobStore Store { get; }

    public JobLedger Ledger { get; }

    /// <summary>How far a wall clock may be off. Twice that is within what the shortest claim allows.</summary>
    public TimeSpan ClockError { get; } = TimeSpan.FromSeconds(4);

    /// <summary>Long enough for a run to end, or its locks to expire, and for the other instances to learn of it.
    /// </summary>
    public TimeSpan Settling => (2 * Interval) + TimeSpan.FromMinutes(2);

    public async Task<JobTally> RunAsync()
    {
        await QuietPool.RunAsync(() => Simulator.RunNext(_lastDue + Settling));
        var tally = Ledger.Check(Enumerable.Range(1, Occurrences).Select(number => number * Interval));
        Ledger.Dispose();
        return tally;
    }

    public override string ToString() =>
        $"every {Interval}, rerun {Options.RerunIfInterrupted}, TTL {Limits.MinTtl} to {Limits.MaxTtl}";

    private JobHost NewHost() => new(this, ++_lastHost);

    private void DoHarm()
    {
        var place = Simulator.Random.Next(_hosts.Length);
        var host = _hosts[place];
        var length = Simulator.Between(0.1, Simulator.Chance(0.8) ? 8 : 40);
        switch (Simulator.Random.Next(12))
        {
            case 0 or 1 or 2:
                Replace(place, static host => host.Kill(), length);
                break;
            case 3 or 4:
                var draining = Simulator.Between(0, 5);
                Replace(place, host => host.Stop(draining), draining + length);
                break;
            case 5:
                for (var each = 0; each < _hosts.Length; each++)
                {
                    Replace(each, static host => host.Kill(), Simulator.Between(0.1, 6));
                }

                break;
            case 6:
                Ledger.Note($"{host} is frozen for {length}");
                host.Freeze(length);
                break;
            case 7:
                host.SetClock(ClockError * ((Simulator.Random.NextDouble() * 2) - 1));
                break;
            case 8:
                Ledger.Note($"{host} is cut off for {length}");
                host.Line.CutOffUntil = Simulator.Now + length;
                break;
            case 9:
                Ledger.Note($"the store is down for {length}");
                Store.DownUntil = Simulator.Now + length;
                break;
            case 10:
                Ledger.Note($"the store has a grace period of {length}");
                Store.GraceUntil = Simulator.Now + length;
                break;
        }
    }

    private void Replace(int place, Action<JobHost> end, TimeSpan downtime)
    {
        if (_hosts[place].EndedAt is null)
        {
            end(_hosts[place]);
            Simulator.After(downtime, () => _hosts[place] = NewHost());
        }
    }
}

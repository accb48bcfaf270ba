using System.Collections.Concurrent;
using LockActors.Client.Orleans;
using LockActors.Contracts;

namespace LockActors.Grains.Tests;

/// <summary>Routes whose answers a test chooses. They are numbered in the order of their creation.</summary>
internal sealed class FakeRoutes : IRoutes
{
    public static readonly SiloAddress[] Silos = [.. new[] { 1, 2, 3 }.Select(static it => new FakePeer(it).Address)];

    public static readonly ClusterSurvey Healthy = new();
    public static readonly ClusterSurvey OneSilent = new() { Silent = Silos[..1] };
    public static readonly ClusterSurvey TwoSilent = new() { Silent = Silos[..2] };
    public static readonly ClusterSurvey OneCutOff = new() { CutOff = Silos[..1] };
    public static readonly ClusterSurvey WithoutStandbys = OneSilent with { WhyNoStandbys = "they are off" };

    private int _created;

    public bool AreAvailable { get; set; } = true;

    public bool IsEntry { get; set; }

    public IEnumerable<SiloAddress> OtherHosts { get; set; } = Silos;

    /// <summary>Gets the number of the route.</summary>
    public Func<int, Task<bool>> OnPing { get; set; } = static _ => Task.FromResult(true);

    public Func<Task<ClusterSurvey>> OnSurvey { get; set; } = static () => Task.FromResult(Healthy);

    /// <summary>The pings of the ways that the routes miss.</summary>
    public Func<Task>[] FurtherPings { get; set; } = [];

    public Func<string, SiloAddress> StandbyOf { get; set; } = static _ => Silos[1];

    /// <summary>Gets the silo that relays the calls of a lock grain.</summary>
    public Func<SiloAddress?, ILockGrain>? LockGrainThrough { get; set; }

    /// <summary>The number of the route of each ping.</summary>
    public ConcurrentQueue<int> Pings { get; } = new();

    /// <summary>The grains whose gateways the last survey has pinged.</summary>
    public IAddressable[] Suspects { get; private set; } = [];

    public ConcurrentQueue<(Target Target, RenewCall[] Calls)> Batches { get; } = new();

    public static int NumberOf(IRoute route) => ((Route)route).Number;

    public IRoute NewRoute() => new Route(this, Interlocked.Increment(ref _created) - 1);

    public IEnumerable<Func<Task>> PingsBeside(IReadOnlyCollection<IAddressable> overdue)
    {
        Suspects = [.. overdue];
        return FurtherPings;
    }

    /// <summary>A grain as a route reaches it.</summary>
    public sealed record Target(GrainType Type, string Key, SiloAddress? Silo) : IAddressable;

    /// <summary>Answers each renewal with its key as the message.</summary>
    private sealed class RenewalGrain(FakeRoutes routes, Target target) : ILockRenewalGrain
    {
        public ValueTask<RenewResult[]> RenewManyAsync(RenewCall[] calls)
        {
            routes.Batches.Enqueue((target, calls));
            return new(Array.ConvertAll(
                calls, static call => new RenewResult { Outcome = RenewOutcome.Renewed, Message = call.Key }));
        }
    }

    private sealed class Route(FakeRoutes routes, int number) : IRoute
    {
        public int Number => number;

        public ISiloStandbyGrain Entry { get; } = new FakePeer(1)
        {
            OnPing = () =>
            {
                routes.Pings.Enqueue(number);
                return routes.OnPing(number);
            },
            OnLocate = keys => Array.ConvertAll(keys, key => routes.StandbyOf(key)),
        };

        public Task<ClusterSurvey> SurveyAsync() => routes.OnSurvey();

        public T Reach<T>(GrainType type, string key, SiloAddress? silo)
            where T : IAddressable
        {
            var target = new Target(type, key, silo);
            return target is T grain ? grain
                : routes.LockGrainThrough?.Invoke(silo) is T relayed ? relayed
                : (T)(IAddressable)new RenewalGrain(routes, target);
        }
    }
}

using LockActors.Actors;
using LockActors.Client;

namespace LockActors.Simulation.Sharing;

/// <summary>One process with its own lock service, whose workers use the lock with different TTLs.</summary>
internal sealed class SharingProcess
{
    public const int Limit = 3;

    private static readonly int[] Ttls = [3, 3, 8, 30];
    private static readonly TimeSpan BurstInterval = TimeSpan.FromSeconds(5);

    private readonly SharingSimulation _run;
    private readonly LocalLockService _service;

    public SharingProcess(SharingSimulation run, string name, int workers)
    {
        _run = run;
        Node = new(run.Simulator, run.Simulator.NewClock(0.002, TimeSpan.Zero), name);
        Connection = new(run, Node);
        _service = new(new LocalLockOptions { Store = Connection }, Node);
        var client = new LockClient(_service, new LockClientOptions { MaxLocalHandoffs = 0 }, Node);
        run.Tasks.AddRange(Enumerable.Range(0, workers).Select(_ => WorkAsync(client)));
    }

    public Node Node { get; }

    public StoreConnection Connection { get; }

    public async Task RevokeAsync() => await _service.RevokeAsync(TestKit.Some.Key);

    private async Task WorkAsync(LockClient client)
    {
        var simulator = _run.Simulator;
        while (true)
        {
            await Task.Delay(simulator.Between(0.01, _run.LongestPause), Node);
            if (_run.HasBursts)
            {
                await Task.Delay(new TimeSpan(BurstInterval.Ticks - (simulator.Now.Ticks % BurstInterval.Ticks)), Node);
            }

            var ttl = TimeSpan.FromSeconds(Ttls[simulator.Random.Next(Ttls.Length)]);
            var attempt = new Attempt(Node, _run.DrawMode(), ttl, simulator.Now) { Limit = _run.DrawLimit() };
            _run.History.Attempts.Add(attempt);
            try
            {
                await UseAsync(client, attempt);
            }
            catch (LockUnavailableException)
            {
                _run.Trail?.Add($"{attempt} is unavailable");
            }

            attempt.Ended = simulator.Now;
        }
    }

    private async Task UseAsync(LockClient client, Attempt attempt)
    {
        var simulator = _run.Simulator;
        attempt.Waits = !simulator.Chance(0.8);
        attempt.Handle = await client.TryAcquireAsync(TestKit.Some.Key, new AcquireOptions
        {
            Ttl = attempt.Ttl,
            Wait = attempt.Waits ? simulator.Between(1, 3) : TimeSpan.Zero,
            Mode = attempt.Mode,
            Limit = attempt.Limit,
            AllowMixedLimits = attempt.Limit != Limit,
        });
        attempt.Answered = simulator.Now;
        attempt.IsRefused = attempt.Handle is null;
        _run.Trail?.Add($"{attempt} is {(attempt.IsRefused ? "refused" : "granted")}");
        if (attempt.Handle is { } handle)
        {
            _run.History.NoteGrant(attempt);
            _run.Holding.Add(attempt);
            await Task.Delay(simulator.Between(0, simulator.Chance(0.5) ? 2 : 12), Node);
            _run.Holding.Remove(attempt);
            _run.History.NoteRelease(attempt);
            _run.Trail?.Add($"{attempt} releases, held: {handle.IsHeld}");
            await handle.DisposeAsync();
        }
    }
}

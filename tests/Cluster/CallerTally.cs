using System.Collections.Concurrent;
using LockActors.CallerSilo;
using LockActors.Client;
using LockActors.Monitoring;

namespace LockActors.Cluster;

/// <summary>Callers of one kind, who count for themselves how their acquires end.</summary>
/// <param name="name">The prefix of their keys.</param>
internal sealed class CallerTally(string name, Func<LockCall, Task<CallResult>> run)
{
    private const int Grains = 300;

    private readonly ConcurrentQueue<CallResult> _results = new();

    public string Family => KeyOf("*");

    public long Grants => Count(LockOutcome.Granted);

    public long Refused => Count(LockOutcome.Busy);

    public long Timeouts => Count(LockOutcome.TimedOut);

    public long Unavailable => Count(LockOutcome.Unavailable);

    public TimeSpan Waited => new(_results.Sum(static result => result.Waited.Ticks));

    public static CallerTally InClient(string name, LockClient client) =>
        new(name, call => call.RunAsync(options => client.AcquireAsync(call.Key, options)));

    /// <summary>The grains make the calls in turn. They are activated beforehand, because that needs the grain
    /// directory, of which a failed silo has a part.</summary>
    public static async Task<CallerTally> InGrainsAsync(string name, IClusterClient client)
    {
        var grains = Enumerable.Range(0, Grains).Select(_ => client.GetGrain<ICallerGrain>(Guid.NewGuid())).ToList();
        foreach (var batch in grains.Chunk(20))
        {
            await Task.WhenAll(batch.Select(static grain => grain.ActivateAsync()));
        }

        var calls = 0;
        return new(name, call => grains[Interlocked.Increment(ref calls) % Grains].CallAsync(call));
    }

    public static long UnavailableOf(FamilyContention family) =>
        family.Failures is { } of ? of.StoreUnavailable + of.SiloUnavailable + of.Overloaded : 0;

    public string KeyOf(string rest) => $"{name}/{rest}";

    /// <summary>Whether a report has each of their failures once, as what it was for them.</summary>
    public bool IsCountedIn(FamilyContention family) =>
        (family.Timeouts, UnavailableOf(family)) == (Timeouts, Unavailable);

    /// <summary>Whether a report has all their timeouts. A request whose silo answered too late may also have timed out
    /// there.</summary>
    public bool HasTimeoutsIn(FamilyContention family) =>
        family.Timeouts >= Timeouts && family.Timeouts <= Timeouts + Unavailable;

    /// <summary>Makes a call for a key of their family, and counts it.</summary>
    public async Task CallAsync(LockCall call) => _results.Enqueue(await run(call with { Key = KeyOf(call.Key) }));

    public Task CallUncountedAsync(LockCall call) => run(call);

    public FamilyContention FamilyIn(LockContention report) =>
        report.Families.SingleOrDefault(family => family.Name == Family) ?? new() { Name = Family };

    /// <summary>Lists their counts, with those of the report in parentheses.</summary>
    public string Describe(FamilyContention family) =>
        $"{Family}: {Grants} ({family.Grants}) grants, {Refused} ({family.Failures?.Refused}) refused, "
        + $"{Timeouts} ({family.Timeouts}) timeouts, {Unavailable} ({UnavailableOf(family)}) unavailable, "
        + $"{Waited.TotalSeconds:0.0} ({family.TimeWaited.TotalSeconds:0.0}) s waited; "
        + string.Join(", ", family.Problems.Select(static problem => $"{problem.Kind} {problem.Failed}"));

    private long Count(LockOutcome outcome) => _results.Count(result => result.Outcome == outcome);
}

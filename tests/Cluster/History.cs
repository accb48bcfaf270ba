using System.Collections.Concurrent;
using System.Text.Json;
using LockActors.TestKit.Histories;

namespace LockActors.Cluster;

/// <summary>All that happened: every call with its start, end and answer, and every fault, whether it was done to the
/// cluster or a silo ended unasked.</summary>
internal sealed class History(int seed, IReadOnlyList<SupervisedSilo> silos)
{
    /// <summary>So long after a fault the queue may still be on its way, or come back from the waiters'
    /// polls.</summary>
    public static readonly TimeSpan Settling = TimeSpan.FromSeconds(8);

    /// <summary>A last call to a silo that does not answer, and the one that takes the request back.</summary>
    private static readonly TimeSpan Overtime = TimeSpan.FromSeconds(40);

    private static readonly JsonSerializerOptions OneLine = new() { WriteIndented = false };

    private readonly ConcurrentQueue<Attempt> _attempts = new();
    private readonly ConcurrentQueue<Fault> _faults = new();

    public int Seed => seed;

    public IReadOnlyList<Attempt> Attempts => [.. _attempts];

    public IReadOnlyList<Fault> Faults => [.. _faults, .. silos.SelectMany(silo => silo.Outages)];

    public IEnumerable<Attempt> Granted => _attempts.Where(attempt => attempt.Outcome == LockOutcome.Granted);

    /// <summary>How many grants went to waiters that were promised their place.</summary>
    public int InOrder => Calls().Count(static call => call is { IsGrant: true, Queued: not null });

    public static TimeSpan Now() => TimeProvider.System.Monotonic();

    public Attempt Begin(Attempt attempt)
    {
        _attempts.Enqueue(attempt);
        return attempt;
    }

    public void Add(Fault fault) => _faults.Enqueue(fault);

    /// <summary>Runs the checker and further checks; a failure names the seed and a file with the history.</summary>
    public void Check(params Action<History>[] checks)
    {
        try
        {
            HistoryChecker.Require(Calls(), new Promises { LongestOvertime = Overtime });
            foreach (var check in checks)
            {
                check(this);
            }
        }
        catch (Exception error)
        {
            Assert.Fail($"{error.Message}\nseed {seed}, history {Save()}");
        }
    }

    public string Save()
    {
        var folder = Directory.CreateDirectory(Path.Combine(AppContext.BaseDirectory, "histories"));
        var path = Path.Combine(folder.FullName, $"{seed}.jsonl");
        File.WriteAllLines(path,
        [
            .. Faults.Select(fault => JsonSerializer.Serialize(fault, OneLine)),
            .. _attempts.OrderBy(attempt => attempt.Start)
                .Select(attempt => JsonSerializer.Serialize(attempt, OneLine)),
        ]);
        return path;
    }

    /// <summary>Order is promised between faults.</summary>
    private IEnumerable<Call> Calls()
    {
        var faults = Faults;
        var ofClients = Granted.Where(static one => one.ByClient)
            .Select(static one => (one.Key, one.Token)).ToHashSet();
        return _attempts.Select(one => new Call($"worker {one.Worker}", one.Key, Verb.Exclusive, one.Start)
        {
            Wait = Workload.Wait,
            Queued = faults.Any(fault => fault.From <= one.End && fault.Until + Settling >= one.Start)
                ? null
                : one.QueuedAt,
            MayPass = one.ByClient && ofClients.Contains((one.Key, one.Token - 1)),
            Answered = one.End,
            Answer = one.Outcome == LockOutcome.Granted ? Answer.Yes : Answer.Unknown,
            Token = one.Token,
            Until = one.ValidUntil,
        });
    }
}

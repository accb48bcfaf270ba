using System.Collections.Concurrent;
using System.Text.Json;
using LockActors.Chaos.Stores;
using LockActors.Cluster;
using LockActors.Monitoring;
using LockActors.TestKit;
using LockActors.TestKit.Histories;

namespace LockActors.Chaos;

/// <summary>One run: faults of the store and faults of processes go on side by side, and then the history is checked.
/// The seed decides their order, victims and lengths, but not how processes interleave.</summary>
internal sealed class Storm(Setup setup, int seed, TimeSpan latency)
{
    private static readonly TimeSpan LongestLag = TimeSpan.FromSeconds(2);

    /// <summary>A fault may leave a lease without a holder. Undoing a request is retried for 5 s, and a cached lease
    /// has a TTL of up to 5 s.</summary>
    private static readonly TimeSpan Aftermath = TimeSpan.FromSeconds(10);

    /// <summary>How long a busy machine may need to finish the write of a lease, and to remove it again.</summary>
    private static readonly TimeSpan UndoTime = TimeSpan.FromMilliseconds(500);

    private readonly ConcurrentQueue<Fault> _faults = new();
    private readonly List<string> _problems = [];

    private bool HasDefaults => setup is Setup.Defaults or Setup.DefaultsQuorum or Setup.DefaultsStorage;

    /// <summary>Stretches the time between faults of the store, because a standby grants only while that works.
    /// </summary>
    private int StoreFaultSpacing => HasDefaults ? 3 : 1;

    public async Task<bool> RunAsync(TimeSpan length)
    {
        var isHealthy = setup == Setup.Healthy;
        Console.WriteLine(
            $"{setup}, seed {seed}: {(isHealthy ? "no " : "")}faults for {length.TotalSeconds:0} s, then the check.");
        var random = new Random(seed ^ ((int)setup << 24));
        await using var membership = await RedisServer.StartAsync();
        var besideMembership = await ForeignKeys.SeedAsync(membership);
        await using var store = await Store.StartAsync(setup, latency);
        using Fleet fleet = HasDefaults
            ? new ApplicationFleet(store, membership, random)
            : new ServerFleet(store, membership, random, setup);
        store.LockServer = fleet.Servers.FirstOrDefault();
        LockContention? contention = null;
        var reportTime = (From: TimeSpan.Zero, Until: TimeSpan.Zero);
        try
        {
            await fleet.StartAsync();
            var until = RealTime.Now + length;
            await (isHealthy
                ? RealTime.PassAsync((int)length.TotalMilliseconds)
                : Task.WhenAll(
                    HarmAsync(store.Harms, new Random(random.Next()), until, StoreFaultSpacing),
                    HarmAsync(fleet.Harms, new Random(random.Next()), until),
                    HarmAsync(fleet.FrequentHarms, new Random(random.Next()), until)));
            await Task.WhenAll(fleet.Clients.Select(static client => client.EndAsync()));
            reportTime.From = RealTime.Now;
            contention = await ContentionCheck.ReadAsync(fleet);
            reportTime.Until = RealTime.Now;
            _problems.AddRange(await store.CheckForeignKeysAsync());
            _problems.AddRange(await ForeignKeys.FindProblemsAsync(besideMembership));

            // The check comes last, because restarts and failovers change the addresses that a store announces.
            Console.WriteLine($"  {await store.CheckLatencyAsync()}");
        }
        catch (Exception error)
        {
            // The history so far may tell why.
            _problems.Add($"The run broke off: {error.Message.Split('\n')[0]}\n{error.StackTrace}");
        }

        var calls = fleet.Clients.SelectMany(static client => client.Calls).OrderBy(static call => call.Asked).ToList();
        _problems.AddRange(fleet.Errors);
        if (HasDefaults && fleet.SwitchesToStandbys == 0)
        {
            _problems.Add("No process switched to standbys, so the run has not tested them.");
        }

        var stalls = isHealthy ? HealthyRun.StallsOf(calls) : [];

        // A release that stalled may not have ended its lease.
        var promised = calls.Where(call => IsPromised(call) && (call.Verb != Verb.Resume || stalls.Count == 0))
            .Select(AsPromised).ToList();
        var injected = _faults.Select(AsInjected);
        var refusals = RefusalChecker.Review(
            isHealthy ? promised : promised.Select(WithoutTimeout),
            new() { Faults = [.. injected, .. stalls], HasStoreQueue = true });
        var silences = new BriefSilences(calls, reportTime);
        var warnings = fleet.Warnings.Where(warning => !silences.Explain(warning));
        var promises = isHealthy ? HealthyRun.Promise(warnings, stalls) : null;
        var findings = HistoryChecker.Check(promised, promises).Concat(refusals.Findings);
        _problems.AddRange(findings.Select(static finding => $"{finding}"));
        var jobs = new JobHistory(
            fleet.Clients.SelectMany(static client => client.JobLines),
            [.. _faults.Where(static fault => fault.LosesLeases).Select(AsInjected)]);
        _problems.AddRange(jobs.Problems);
        CheckContention(contention, calls, isHealthy && stalls.Count == 0);
        var queued = calls.Count(static call => call is { IsGrant: true, Queued: not null });
        var judged = $"{promised.Count(static call => call.Verb == Verb.Resume)} resumes checked; {refusals}";
        Report(calls, fleet, isHealthy
            ? $"{judged}; {queued} waiters checked for order; {stalls.Count} calls stalled"
                + (stalls.Count > 0 ? ", so warnings, Answered and Progress were not checked" : "")
            : $"{judged}\n  job: {jobs}");
        return _problems.Count == 0;
    }

    private static InjectedFault AsInjected(Fault fault) => new(fault.From, fault.Until + Aftermath);

    private static string Count(IEnumerable<string> names) =>
        string.Join(", ", names.Order().CountBy(static name => name).Select(static one => $"{one.Key} {one.Value}"));

    /// <summary>The waits of a storm are so short that a busy machine can use them up, so only tries are
    /// judged. A waiter whose lease was being written when it gave up occupies the lock until that is undone.</summary>
    private static Call WithoutTimeout(Call call) => call is { Answer: Answer.No, Wait.Ticks: > 0 }
        ? call with { Answer = Answer.Unknown, Freed = call.Answered + UndoTime }
        : call;

    /// <summary>Each fault has its turn before any comes again.</summary>
    private async Task HarmAsync(Harm[] harms, Random random, TimeSpan until, int spacing = 1)
    {
        for (var turn = 0; harms is not [] && RealTime.Now < until; turn = (turn + 1) % harms.Length)
        {
            if (turn == 0)
            {
                random.Shuffle(harms);
            }

            await RealTime.PassAsync(spacing * random.Next(1000, 4000));
            var (harm, from) = (harms[turn], RealTime.Now);
            await harm.DoAsync(random);
            _faults.Enqueue(new Fault(harm.Name, from, RealTime.Now, harm.Forgets));

            // The grace period: the next fault is to meet holders.
            await RealTime.PassAsync(harm.Forgets ? (int)Load.Ttl.TotalMilliseconds : 0);
        }
    }

    /// <summary>A lock is shown as the store knows it, so a forgotten one is shown as free. A store that loses data
    /// may also lose the end of a lease.</summary>
    private bool IsPromised(Call call) => call.Verb is not (Verb.Get or Verb.Resume)
        || !_faults.Any(one => one.LosesLeases && one.From < call.Answered
            && (call.Presented?.Grant ?? call).Asked < one.Until + Load.Ttl);

    /// <summary>A takeover may undo a revoke of the last moment.</summary>
    private Call AsPromised(Call call) => call.Verb == Verb.Revoke
        && setup is not (Setup.Redis or Setup.Quorum) && !HasDefaults
        && _faults.Any(one => one.LosesLeases && one.From - LongestLag < call.Answered && call.Asked < one.Until)
        ? call with { Answer = Answer.Unknown }
        : call;

    private void CheckContention(LockContention? report, List<Call> calls, bool isHealthy)
    {
        var check = report is null ? null : new ContentionCheck(report, calls);
        var hasDrained = _faults.Any(static fault => fault.What == Fleet.Drain);
        _problems.AddRange(check?.FindProblems(hasDrained, isHealthy) ?? []);
        Console.WriteLine($"  contention report: {check?.ToString() ?? "not read, so not checked"}");
    }

    private void Report(List<Call> calls, Fleet fleet, string refusals)
    {
        var grants = calls.FindAll(static call => call.IsGrant);
        var done = calls.Where(static call => call.Answer == Answer.Yes);
        Console.WriteLine(
            $"{setup}, seed {seed}: {_faults.Count} faults, {grants.Count} grants, "
            + $"{grants.Count(static grant => grant.Failure == "lost")} holders told of a loss, "
            + $"{_problems.Count} problems");
        Console.WriteLine($"  faults: {Count(_faults.Select(static fault => fault.What))}");
        Console.WriteLine($"  calls: {Count(done.Select(static call => call.MayPass ? "Upgrade" : $"{call.Verb}"))}");
        Console.WriteLine($"  grants: {Count(grants.Select(static grant => grant.Client.Split('.')[0]))}");
        Console.WriteLine($"  {refusals}");
        Console.WriteLine($"  switches to standbys: {fleet.SwitchesToStandbys}");
        var tokens = grants.Where(static grant => grant.Verb == Verb.Exclusive)
            .Select(static grant => (grant.Client, grant.Token)).ToHashSet();
        var again = tokens.Where(one => tokens.Contains((one.Client, one.Token - 1)));
        Console.WriteLine($"  without a message: {Count(again.Select(static one => one.Client.Split('.')[0]))}");
        if (_problems.Count == 0)
        {
            return;
        }

        var folder = Directory.CreateDirectory($"{AppContext.BaseDirectory}histories/{setup}-{seed}").FullName;
        File.WriteAllLines($"{folder}/calls.jsonl", calls.Select(static call => JsonSerializer.Serialize(call)));
        File.WriteAllLines($"{folder}/problems.txt", _problems);
        File.WriteAllLines(
            $"{folder}/faults.txt",
            _faults.Select(static one => $"{one.From.TotalSeconds:F3} to {one.Until.TotalSeconds:F3} {one.What}"));
        foreach (var (number, log) in fleet.SiloLogs.Index())
        {
            File.WriteAllLines($"{folder}/silo{number}.log", log);
        }

        Console.WriteLine($"{string.Join('\n', _problems.Take(20))}\nThe history and the logs are in {folder}.");
    }
}

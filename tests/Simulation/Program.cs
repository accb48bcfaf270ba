using LockActors.Simulation.CatchingUp;
using LockActors.Simulation.Jobs;
using LockActors.Simulation.Restoring;
using LockActors.Simulation.Routing;
using LockActors.Simulation.Sharing;
using LockActors.Simulation.SlowCalls;
using LockActors.Simulation.Unrouted;
using LockActors.TestKit.Histories;

namespace LockActors.Simulation;

/// <summary>Runs a range of seeds of the simulation in a process whose thread pool has one thread, and names the
/// first that fail. One seed alone tells what happened last. After the word "jobs", it simulates scheduled
/// jobs, and after "slow" a <see cref="SlowCallScenario"/> on a <see cref="SlowCallRoute"/>. After the word "all", it
/// does not stop at the fifth failure. Without arguments, it reads them from each line of its input, until a range
/// fails.</summary>
internal static class Program
{
    /// <summary>The line that follows the report of a range from the input.</summary>
    public const string Passed = "passed";

    /// <summary>The exit code for seeds that no simulation defines.</summary>
    private const int UsageError = 64;

    /// <summary>The main thread waits, because the pool's only thread must not block on the input.</summary>
    public static int Main(string[] args)
    {
        QuietPool.Narrow();
        if (args is not [])
        {
            return RunAsync(args).GetAwaiter().GetResult();
        }

        while (Console.ReadLine() is { } line)
        {
            if (RunAsync(line.Split(' ')).GetAwaiter().GetResult() is not 0 and var code)
            {
                return code;
            }

            Console.WriteLine(Passed);
        }

        return 0;
    }

    private static Task<int> RunAsync(string[] args)
    {
        if (Seeds.TryParse(args[^1]) is not { } seeds)
        {
            return RefuseAsync(Seeds.WhyMalformed(args[^1]));
        }

        if (args is not ["jobs" or "slow", ..] && SeedRanges.WhyUndefined(seeds) is { } why)
        {
            return RefuseAsync(why);
        }

        var first = seeds.First % SimulationRun.WithStandbys;
        return Task.Run(() => args is ["jobs", _] ? RunJobsAsync(seeds)
            : args is ["slow", var scenario, var route, _] ? SlowCallSimulation.RunAsync(
                Enum.Parse<SlowCallScenario>(scenario), Enum.Parse<SlowCallRoute>(route), seeds)
            : seeds.First >= RestoreSimulation.FirstSeed ? RunRestoringAsync(seeds)
            : seeds.First >= RoutingSimulation.FirstSeed ? RunRoutingAsync(seeds)
            : seeds.First >= UnroutedSettings.FirstSeed ? UnroutedReport.RunAsync(seeds, listsAll: args is ["all", _])
            : first >= CatchUpSimulation.FirstSeed ? RunCatchUpAsync(seeds)
            : first >= SharingSimulation.FirstSeed ? RunSharingAsync(seeds)
            : RunAsync(seeds, mostFailures: args is ["all", _] ? seeds.Count : 5));
    }

    private static Task<int> RefuseAsync(string why)
    {
        Console.Error.WriteLine(why);
        return Task.FromResult(UsageError);
    }

    private static async Task<int> RunCatchUpAsync(Seeds seeds)
    {
        var (tally, failures) = (new CatchUpTally(), 0);
        for (var seed = seeds.First; seed <= seeds.Last; seed++)
        {
            if (await new CatchUpSimulation(seed, tally).RunAsync() is not { } finding)
            {
                continue;
            }

            Console.WriteLine($"{Seeds.Repeat(seed)}: {finding}");
            failures++;
            if (seeds.Count == 1)
            {
                var again = new CatchUpSimulation(seed, new CatchUpTally(), explained: finding);
                await again.RunAsync();
                Console.WriteLine(again.Trail);
            }
        }

        Console.WriteLine($"{seeds.Count} runs, {failures} failed, {tally}");
        var didEnough = tally.Admissions > seeds.Count && tally.Copied > seeds.Count;
        return failures == 0 && (didEnough || seeds.Count == 1) ? 0 : 1;
    }

    private static async Task<int> RunRoutingAsync(Seeds seeds)
    {
        var (calls, detoured, failures) = (0, 0, 0);
        for (var seed = seeds.First; seed <= seeds.Last; seed++)
        {
            var run = new RoutingSimulation(seed);
            if (await run.RunAsync() is { } finding)
            {
                Console.WriteLine($"{Seeds.Repeat(seed)}, {run}: {finding}");
                failures++;
            }

            calls += run.Calls;
            detoured += run.Cluster.RelayedCalls;
        }

        Console.WriteLine($"{seeds.Count} runs, {failures} failed, {calls:N0} calls, {detoured:N0} on a detour");
        return failures == 0 && (detoured > 10 * seeds.Count || seeds.Count == 1) ? 0 : 1;
    }

    private static async Task<int> RunRestoringAsync(Seeds seeds)
    {
        var (grants, losses, prolonged, failures) = (0, 0, 0, 0);
        for (var seed = seeds.First; seed <= seeds.Last; seed++)
        {
            var run = new RestoreSimulation(seed, hasTrail: seeds.Count == 1);
            if (await run.RunAsync() is { } finding)
            {
                Console.WriteLine($"{Seeds.Repeat(seed)}: {finding}\n{run.Trail}".TrimEnd());
                failures++;
            }

            grants += run.Checker.Grants;
            losses += run.Redis.Losses;
            prolonged += run.Redis.ProlongedLosses;
        }

        Console.WriteLine(
            $"{seeds.Count} runs, {failures} failed, {grants:N0} grants, {losses:N0} data losses, "
            + $"{prolonged:N0} with a prolonged grace period");
        var didEnough = grants > 10 * seeds.Count && prolonged > 0 && prolonged < losses;
        return failures == 0 && (didEnough || seeds.Count == 1) ? 0 : 1;
    }

    private static async Task<int> RunSharingAsync(Seeds seeds)
    {
        var (grants, refusals, failures) = (0, 0, 0);
        for (var seed = seeds.First; seed <= seeds.Last; seed++)
        {
            var run = new SharingSimulation(seed, hasTrail: seeds.Count == 1);
            if (await run.RunAsync() is { } finding)
            {
                Console.WriteLine($"{Seeds.Repeat(seed)}: {finding}\n{run.Trail}".TrimEnd());
                failures++;
            }

            grants += run.History.Attempts.Count(static each => each.Handle is not null);
            refusals += run.History.Attempts.Count(static each => each.IsRefused);
        }

        Console.WriteLine($"{seeds.Count} runs, {failures} failed, {grants:N0} grants, {refusals:N0} refusals");
        var didEnough = grants > 5 * seeds.Count && refusals > seeds.Count;
        return failures == 0 && (didEnough || seeds.Count == 1) ? 0 : 1;
    }

    private static async Task<int> RunJobsAsync(Seeds seeds)
    {
        var total = new JobTally();
        var failures = 0;
        for (var seed = seeds.First; seed <= seeds.Last; seed++)
        {
            var run = new JobSimulation(seed);
            var tally = await run.RunAsync();
            total.Add(tally);
            if (tally.Problems.Count > 0 && ++failures <= 5)
            {
                Console.WriteLine($"{Seeds.Repeat(seed)}, {run}: {string.Join(' ', tally.Problems.Take(3))}");
                Console.Write(seeds.Count == 1 ? $"{run.Ledger.Trail}\n" : "");
            }
        }

        Console.WriteLine($"{seeds.Count} runs, {failures} failed, {total}");
        var didEnough = total[JobVerdict.Reported] > 0 && total[JobVerdict.Rerun] > 0;
        return failures == 0 && (didEnough || seeds.Count == 1) ? 0 : 1;
    }

    private static async Task<int> RunAsync(Seeds seeds, int mostFailures)
    {
        var (steps, grants, resumes, failures) = (0L, 0L, 0L, 0);
        var refusals = new RefusalReview(0, 0, []);
        for (var seed = seeds.First; seed <= seeds.Last && failures < mostFailures; seed++)
        {
            var run = new SimulationRun(seed, isTold: seeds.Count == 1);
            try
            {
                await run.RunAsync();
            }
            catch (Exception error)
            {
                Console.WriteLine($"{Seeds.Repeat(seed)}, {run}: {error}");
                Console.WriteLine(run.Trail);
                failures++;
            }

            steps += run.Simulator.Steps;
            grants += run.Holders.Grants;
            resumes += run.Holders.History.Count(static call => call.Verb == Verb.Resume);
            var review = run.Log.Refusals;
            refusals = new(refusals.Checked + review.Checked, refusals.Excused + review.Excused, []);
        }

        Console.WriteLine(
            $"{seeds.Count} runs, {failures} failed, {steps:N0} events, {grants:N0} grants, {resumes:N0} resumes, "
            + $"{refusals}");
        var didEnough = seeds.First % SimulationRun.WithStandbys > SimulationRun.FirstWithSequences
            ? grants == 2 * seeds.Count
            : grants > 10 * seeds.Count && refusals.Checked > seeds.Count;
        return failures == 0 && (didEnough || seeds.Count == 1) ? 0 : 1;
    }
}

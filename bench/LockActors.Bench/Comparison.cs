using System.Globalization;
using LockActors.Bench.Harness;
using LockActors.Bench.Processes;
using LockActors.Bench.Systems;

namespace LockActors.Bench;

/// <summary>Runs every scenario by every system, in rounds, and tells of it on standard error.</summary>
internal static class Comparison
{
    private const double Disturbed = 0.1;

    /// <summary>A system is warm when its runtime compiles for less than this part of the time.</summary>
    private const double Compiled = 0.03;

    /// <summary>Each system begins with a mix of work, for this long in all: the runtime optimizes code for the work
    /// that it saw first.</summary>
    private static readonly TimeSpan Start = TimeSpan.FromSeconds(2);

    private static readonly Scenario[] Starters =
        [new("warm-up", KeyChoice.Own, 16), new("warm-up", KeyChoice.Fresh, 16), new("warm-up", KeyChoice.Hot, 16)];

    public static async Task<List<Round>> RunAsync(
        RunOptions options,
        IReadOnlyList<Contender> contenders,
        IReadOnlyList<Scenario> scenarios,
        CancellationToken stop,
        TimeSpan redisDelay = default)
    {
        var rounds = new List<Round>();
        if (contenders.Count == 0)
        {
            return rounds;
        }

        await using var fleet = new Fleet(redisDelay);
        var started = await StartAsync(fleet, contenders, stop);
        var runs = scenarios.Count * options.Rounds * started.Count;
        foreach (var scenario in scenarios)
        {
            for (var number = 1; number <= options.Rounds; number++)
            {
                foreach (var contender in started.ToArray())
                {
                    if (await TryRunAsync(fleet, contender, scenario, options, stop) is { } round)
                    {
                        rounds.Add(round);
                        Console.Error.WriteLine(
                            $"{rounds.Count}/{runs} {scenario.Name}, round {number}: {Tell(round)}");
                    }
                    else
                    {
                        // The figures so far are worth more than a run without gaps.
                        started.Remove(contender);
                    }
                }
            }
        }

        return rounds;
    }

    private static async Task<List<Contender>> StartAsync(
        Fleet fleet, IReadOnlyList<Contender> contenders, CancellationToken stop)
    {
        var started = new List<Contender>();
        foreach (var contender in contenders)
        {
            Console.Error.WriteLine($"starting {contender.Name}");
            if (await fleet.TryStartAsync(contender, stop))
            {
                started.Add(contender);
                foreach (var starter in Starters)
                {
                    await fleet.RunClientsAsync(contender, starter, Start / Starters.Length, stop);
                }
            }
        }

        return started;
    }

    /// <summary>Null when the system's process ended.</summary>
    private static async Task<Round?> TryRunAsync(
        Fleet fleet, Contender contender, Scenario scenario, RunOptions options, CancellationToken stop)
    {
        try
        {
            await WarmUpAsync(fleet, contender, scenario, options, stop);
            return await fleet.RunAsync(contender, scenario, options.Duration, stop);
        }
        catch (ChildEndedException problem)
        {
            Console.Error.WriteLine($"{contender.Name} is left out from here on: {problem.Message}");
            return null;
        }
    }

    /// <summary>On busy cores the runtime takes many seconds to optimize the code of a server, and a part of the
    /// machine meanwhile.</summary>
    private static async Task WarmUpAsync(
        Fleet fleet, Contender contender, Scenario scenario, RunOptions options, CancellationToken stop)
    {
        for (var warmed = TimeSpan.Zero; warmed < options.LongestWarmUp; warmed += options.WarmUp)
        {
            var before = await fleet.CompilingAsync(contender, stop);
            await fleet.RunClientsAsync(contender, scenario, options.WarmUp, stop);
            if (await fleet.CompilingAsync(contender, stop) - before < Compiled * options.WarmUp.TotalSeconds)
            {
                return;
            }
        }
    }

    private static string Tell(Round round) =>
        string.Create(CultureInfo.InvariantCulture, $"{round.PairsPerSecond,9:N0} pairs/s  {round.Contender.Name}")
        + (round.Foreign > Disturbed
            ? string.Create(CultureInfo.InvariantCulture, $"  (other programs took {round.Foreign:0%} of the machine)")
            : "");
}

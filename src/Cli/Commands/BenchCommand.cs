using System.CommandLine;
using System.Globalization;
using System.Text.Json.Nodes;
using LockActors.Client.Http;

namespace LockActors.Cli.Commands;

/// <summary>lockctl bench: measures how many acquire and release pairs a server handles per second.</summary>
internal static class BenchCommand
{
    private const int MaxWorkers = 10_000;
    private static readonly TimeSpan Wait = TimeSpan.FromSeconds(30);

    public static Command Create(CommonOptions common)
    {
        var workers = new Option<int>("--workers")
        {
            Description = "The number of concurrent workers (default: 64).",
            HelpName = "N",
            DefaultValueFactory = static _ => 64,
            Validators =
            {
                static result =>
                {
                    if (result.GetValueOrDefault<int>() is < 1 or > MaxWorkers)
                    {
                        result.AddError($"--workers takes 1 to {MaxWorkers}");
                    }
                },
            },
        };
        var time = CommonOptions.Duration(
            "--time", "How long to measure, after a warm-up of 1 s", TimeSpan.FromSeconds(5), TimeSpan.FromDays(30));
        var hot = new Option<bool>("--hot") { Description = "Use one lock for all workers (default: one lock each)." };
        var prefix = new Option<string>("--prefix")
        {
            Description = "The prefix of the keys (default: bench/).",
            HelpName = "TEXT",
            DefaultValueFactory = static _ => "bench/",
        };
        var command = new Command("bench", "Measures the throughput of acquire and release.")
        {
            workers, time, hot, prefix,
        };
        command.SetAction((parsed, cancelled) => RunAsync(
            common.Session,
            common.Backend.ServerOf(parsed),
            parsed.GetValue(common.Json),
            parsed.GetValue(workers),
            parsed.GetValue(time),
            parsed.GetValue(hot),
            $"{parsed.GetValue(prefix)}{Guid.NewGuid():N}"));
        return command;
    }

    private static async Task<int> RunAsync(
        Session session, string? server, bool json, int workers, TimeSpan length, bool hot, string prefix)
    {
        using var service = session.Open(server);
        await service.PingAsync().ConfigureAwait(false);
        var ttl = await TryAsync(service, prefix).ConfigureAwait(false);
        var clock = session.Time;
        var from = clock.Monotonic() + TimeSpan.FromSeconds(1);
        var results = await Task.WhenAll(Enumerable.Range(0, workers).Select(worker => Task.Run(() => WorkAsync(
            clock, service, hot ? prefix : $"{prefix}/{worker}", ttl, from, from + length)))).ConfigureAwait(false);
        var measured = clock.Monotonic() - from;
        var times = results.SelectMany(static result => result.Times).Order().ToArray();
        var failed = results.Sum(static result => result.Failed);
        if (times.Length == 0)
        {
            session.Say($"no pair completed; {failed} failed{Cause(session)}");
            return ExitCodes.NoServer;
        }

        if (failed > 0)
        {
            session.Say($"{failed} failed{Cause(session)}");
        }

        Report(session.Output, json, times, failed, measured);
        return failed == 0 ? ExitCodes.Ok : ExitCodes.NoServer;
    }

    private static string Cause(Session session) => session.LastFailure is { } failure ? $": {failure.Reason}" : "";

    /// <summary>Runs one trial pair, so that a rejection is reported once and not by every worker.</summary>
    /// <returns>A TTL that the server allows.</returns>
    private static async Task<TimeSpan> TryAsync(HttpLockService service, LockKey key)
    {
        var request = new LockRequest { Id = RequestId.New(), Wait = Wait };
        var reply = await TtlRejection.SendAsync(
            request.Ttl,
            isGiven: false,
            ttl => service.AcquireAsync(key, request with { Ttl = ttl }),
            static reply => reply.Violation).ConfigureAwait(false);
        if (!reply.IsGranted)
        {
            throw reply.Violation is { } violation
                ? new LockRejectedException(key, violation)
                : new LockUnavailableException(key);
        }

        await service.ReleaseAsync(key, reply.Grant.LeaseId).ConfigureAwait(false);
        return reply.Grant.Ttl;
    }

    /// <summary>Runs pairs until the time is up, and until at least one is counted, or a slow machine would measure
    /// nothing.</summary>
    private static async Task<(List<double> Times, int Failed)> WorkAsync(
        TimeProvider clock, HttpLockService service, LockKey key, TimeSpan ttl, TimeSpan from, TimeSpan until)
    {
        var times = new List<double>();
        var failed = 0;
        for (var begun = clock.Monotonic(); begun < until || times.Count + failed == 0; begun = clock.Monotonic())
        {
            var request = new LockRequest { Id = RequestId.New(), Ttl = ttl, Wait = Wait, NeedsConfirm = true };
            var reply = await service.AcquireAsync(key, request).ConfigureAwait(false);
            var isDone = reply.IsGranted && (await service.ReleaseAsync(key, reply.Grant.LeaseId, request.Id)
                .ConfigureAwait(false)).Outcome == ReleaseOutcome.Released;
            if (!isDone)
            {
                failed++;
            }
            else if (begun >= from)
            {
                times.Add((clock.Monotonic() - begun).TotalMilliseconds);
            }
        }

        return (times, failed);
    }

    private static void Report(TextWriter output, bool json, double[] times, int failed, TimeSpan length)
    {
        var rate = Math.Round(times.Length / length.TotalSeconds);
        var half = At(0.5);
        var most = At(0.99);
        var longest = times[^1];
        output.WriteLine(json
            ? new JsonObject
            {
                ["pairs"] = times.Length,
                ["pairsPerSecond"] = rate,
                ["p50Ms"] = Math.Round(half, 3),
                ["p99Ms"] = Math.Round(most, 3),
                ["maxMs"] = Math.Round(longest, 3),
                ["failed"] = failed,
            }.ToJsonString()
            : string.Create(
                CultureInfo.InvariantCulture,
                $"{rate:0} pairs/s; p50 {half:0.00} ms, p99 {most:0.00} ms, longest {longest:0.00} ms; "
                + $"{failed} failed"));

        double At(double part) => times[Math.Min((int)(times.Length * part), times.Length - 1)];
    }
}

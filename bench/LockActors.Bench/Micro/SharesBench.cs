using System.Diagnostics;
using System.Globalization;
using LockActors.Bench.Processes;
using LockActors.Bench.Systems;
using LockActors.TestKit;

namespace LockActors.Bench.Micro;

/// <summary>Three processes that loop on one lock: each holds it for 20 ms and takes it again at once. How many holds
/// each got, and the longest wait.</summary>
internal static class SharesBench
{
    private const int ProcessCount = 3;
    private static readonly TimeSpan Hold = TimeSpan.FromMilliseconds(20);

    public static async Task RunAsync(int seconds)
    {
        await using var redis = await RedisServer.StartAsync();
        using var server = Start("LockActors.Silo", "--port", "0", "--store", "redis", "--redis", redis.EndPoint);
        var port = (await server.StandardOutput.ReadLineAsync())!.Split(':')[^1];
        foreach (var kind in (Kind[])[Kind.DistributedLock, Kind.RedLockNet, Kind.InProcess, Kind.Http])
        {
            var shares = await ShareAsync(ProcessCount, kind, port, redis.EndPoint, seconds);
            Console.WriteLine($"{new Contender(kind, 1).Name}: {shares}");
        }

        server.Kill();
    }

    public static async Task<string> ShareAsync(int processes, Kind kind, string port, string store, int seconds)
    {
        string[] arguments = ["share", $"{kind}", port, store, $"{seconds}"];
        var clients = Enumerable.Range(0, processes).Select(_ => Start("LockActors.Bench", arguments)).ToArray();
        foreach (var client in clients)
        {
            await client.StandardOutput.ReadLineAsync();
        }

        Array.ForEach(clients, client => client.StandardInput.WriteLine());
        var reports = await Task.WhenAll(clients.Select(client => client.StandardOutput.ReadLineAsync()));
        var holds = string.Join(" / ", reports.Select(static report => report!.Split(' ')[0]));
        var longest = reports.Max(static report => Number(report!.Split(' ')[1]));
        Array.ForEach(clients, client => client.Dispose());
        return $"{holds} holds, longest wait {longest:0} ms";
    }

    /// <summary>One of the processes: says that it is ready, begins when told to, and reports.</summary>
    public static async Task TakeShareAsync(Kind kind, int port, string master, int seconds)
    {
        var taker = await ClientRole.OpenAsync(kind, port, [master]);
        await taker.ReleaseAsync("warm-up", await taker.TakeAsync("warm-up"));
        Console.WriteLine("ready");
        Console.ReadLine();
        var (begun, holds, longest) = (Stopwatch.GetTimestamp(), 0, TimeSpan.Zero);
        while (Stopwatch.GetElapsedTime(begun).TotalSeconds < seconds)
        {
            var asked = Stopwatch.GetTimestamp();
            var taken = await taker.TakeAsync("shared");
            var waited = Stopwatch.GetElapsedTime(asked);
            longest = waited > longest ? waited : longest;
            await Task.Delay(Hold);
            await taker.ReleaseAsync("shared", taken);
            holds++;
        }

        Console.WriteLine(string.Create(CultureInfo.InvariantCulture, $"{holds} {longest.TotalMilliseconds}"));
    }

    private static double Number(string text) => double.Parse(text, CultureInfo.InvariantCulture);

    private static Process Start(string project, params string[] args) =>
        Process.Start(Executables.OfThisBuild(project, args))!;
}

using System.Text.Json;
using LockActors.Client.Http;
using LockActors.Cluster;
using LockActors.TestKit;
using LockActors.TestKit.Histories;
using Microsoft.Extensions.DependencyInjection;

namespace LockActors.Chaos;

/// <summary>A server and two processes of their own share one file, and are killed in turns under load.</summary>
internal static class FileKills
{
    public static async Task<int> RunAsync(int kills)
    {
        await using var folder = new TempFolder();
        var (path, random) = (folder.PathOf("locks.db"), Random.Shared);
        using var server =
            new SupervisedSilo(0, "LockActors.Silo", ["--Store:Path", path], new Dictionary<string, string>());
        using var service = new HttpLockService(server.Http1, new() { Timeout = TimeSpan.FromMinutes(1) });
        using ClientProcess http = new("http", random.Next(), ["http", $"{server.Http1}"]),
            one = new("file1", random.Next(), ["file", path]),
            two = new("file2", random.Next(), ["file", path]);
        ClientProcess[] clients = [http, one, two];
        var kept = new List<bool>();
        AppDomain.CurrentDomain.ProcessExit += EndAll;
        try
        {
            await server.StartAsync();
            await Task.WhenAll(clients.Select(static client => client.StartAsync()));
            for (var kill = 0; kill < kills; kill++)
            {
                await RealTime.PassAsync(random.Next(200, 1500));
                if (kill % clients.Length == 0)
                {
                    kept.AddRange(await KillServerAsync(server, service, kill));
                    continue;
                }

                await clients[kill % clients.Length].Current.KillAsync();
                await clients[kill % clients.Length].StartAsync();
            }

            await Task.WhenAll(clients.Select(static client => client.EndAsync()));
            return Report(kills, kept, server, clients) ? 0 : 1;
        }
        finally
        {
            AppDomain.CurrentDomain.ProcessExit -= EndAll;
        }

        void EndAll(object? sender, EventArgs e) =>
            Array.ForEach<IDisposable>([server, .. clients], static each => each.Dispose());
    }

    public static ILockService Open(string path) => new ServiceCollection().AddLockClient().UseFile(path).Services
        .BuildServiceProvider().GetRequiredService<ILockService>();

    /// <summary>Leases of the load may expire during a start. These outlast it, and are granted just before the kill.
    /// </summary>
    /// <returns>For each mode, whether its lease was kept.</returns>
    private static async Task<bool[]> KillServerAsync(SupervisedSilo server, HttpLockService service, int kill)
    {
        var held = await Task.WhenAll(Enum.GetValues<LockMode>().Select(async mode =>
        {
            LockKey key = $"kept/{kill}/{mode}";
            var reply = await service.AcquireAsync(key, new()
            {
                Id = RequestId.New(),
                Ttl = SupervisedSilo.Patience,
                Mode = mode,
                Limit = mode == LockMode.Semaphore ? 2 : 0,
            });
            return (Key: key, Grant: reply.Grant ?? throw new InvalidOperationException($"{key}: {reply}"));
        }));
        await server.KillAsync();
        await server.StartAsync();
        return await Task.WhenAll(held.Select(async each =>
            (await service.RenewAsync(each.Key, each.Grant.LeaseId, Load.Ttl)).Outcome == RenewOutcome.Renewed));
    }

    private static bool Report(int kills, List<bool> kept, SupervisedSilo server, ClientProcess[] clients)
    {
        var calls = clients.SelectMany(static client => client.Calls).OrderBy(static call => call.Asked).ToList();
        var findings = HistoryChecker.Check(calls).ToList();
        var overlaps = findings.Count(static one => one.Rule is Rule.Exclusion or Rule.Permits or Rule.OneUpgradeable);
        var (grants, lost) = (calls.FindAll(static call => call.IsGrant), kept.Count(static isKept => !isKept));
        string[] problems =
        [
            .. clients.SelectMany(static client => client.Errors),
            .. server.Outages.Select(static outage => outage.What),
            .. findings.Select(static finding => $"{finding}"),
        ];
        Console.WriteLine($"{kills} kills: {grants.Count} grants, {overlaps} overlaps, {problems.Length} problems");
        Console.WriteLine($"  {lost} of {kept.Count} leases lost that were granted just before a kill of the server");
        foreach (var own in grants.GroupBy(static grant => grant.Client.Split('.')[0]))
        {
            var ended = own.Count(static one =>
                one.Failure == "lost" && !one.Key.StartsWith("revoked/", StringComparison.Ordinal));
            var modes = own.CountBy(static one => one.Verb).Select(static mode => $"{mode.Key} {mode.Value}").Order();
            Console.WriteLine($"  {own.Key}: {string.Join(", ", modes)}; {ended} lost or expired");
        }

        if (problems.Length > 0)
        {
            var history = $"{AppContext.BaseDirectory}file-kills.jsonl";
            File.WriteAllLines(history, calls.Select(static call => JsonSerializer.Serialize(call)));
            Console.WriteLine($"{string.Join('\n', problems.Take(20))}\nThe history is in {history}.");
        }

        return problems.Length + lost == 0;
    }
}

using System.Globalization;
using LockActors.TestKit;

namespace LockActors.Upgrade;

/// <summary>One client holds many locks on two silos, and keeps some keys busy. Each master of their quorum restarts
/// empty, as soon as <c>lockctl wait</c> allows it.</summary>
/// <param name="lockctl">The assembly of today's lockctl.</param>
/// <param name="maxTtl">The <c>MaxTtl</c> of all processes. A tenth of the locks have four fifths of it.</param>
internal sealed class MasterPatching(RedisServer membership, RedisServer[] masters, string lockctl, TimeSpan maxTtl)
    : IDisposable
{
    /// <summary>Longer than the default TTL, so that a lock that is no longer renewed is lost by then.</summary>
    private static readonly TimeSpan Aftermath = TimeSpan.FromSeconds(32);

    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(5);

    private readonly string _clusterId = $"patch-{Guid.NewGuid():N}";
    private readonly List<ChildProcess> _silos = [];
    private ChildProcess? _client;

    private string Store => string.Join(',', masters.Select(static master => master.AnnouncedEndPoint));

    /// <summary>Whether the silo that copies the leases to the second master is killed meanwhile.</summary>
    private bool KillsCopier { get; init; }

    /// <param name="other">The build of the second silo; the first is of <paramref name="today"/>. An earlier release
    /// waits for <c>MaxTtl</c>, which is then shortened.</param>
    /// <returns>Whether no lock was lost, no acquire failed, and no foreign key was touched.</returns>
    public static async Task<bool> RunAsync(
        int masterCount, Build today, Build other, string lockctl, TimeSpan latency, bool killsCopier)
    {
        await using var membership = await RedisServer.StartAsync();
        var masters = await Task.WhenAll(
            Enumerable.Range(0, masterCount).Select(_ => RedisServer.StartAsync(new() { Latency = latency })));
        try
        {
            var maxTtl = other.Name == today.Name ? TimeSpan.FromMinutes(10) : TimeSpan.FromSeconds(40);
            using var patching = new MasterPatching(membership, masters, lockctl, maxTtl) { KillsCopier = killsCopier };
            AppDomain.CurrentDomain.ProcessExit += (_, _) => patching.Dispose();
            return await patching.RunAsync(today, other);
        }
        finally
        {
            await Task.WhenAll(masters.Select(static master => master.DisposeAsync().AsTask()));
        }
    }

    public void Dispose()
    {
        _client?.Dispose();
        _client = null;
        _silos.ForEach(static silo => silo.Dispose());
        _silos.Clear();
    }

    private static TimeSpan Now() => TimeProvider.System.Monotonic();

    private async Task<bool> RunAsync(Build today, Build other)
    {
        const int Locks = 10_000;
        var isMixed = other.Name != today.Name;
        await LockctlAsync("init");
        var foreign = await ForeignKeys.SeedAsync([.. masters, membership]);
        HashSet<string> touched = [];

        // An earlier release ignores the markers.
        await RealTime.PassAsync(isMixed ? maxTtl : TimeSpan.Zero);
        await StartSiloAsync(today, "CatchUp");
        await StartSiloAsync(other, isMixed ? "Exclude" : "CatchUp");
        string[] args = ["busy", membership.EndPoint, _clusterId, $"{Locks}", $"{maxTtl * 0.8}"];
        _client = new(Build.Start(today.Client, args));
        await _client.HearAsync("ready");
        Console.WriteLine(
            $"A client holds {Locks:N0} locks on silos of {today.Name} and {other.Name}, with {masters.Length} masters "
            + $"and a MaxTtl of {maxTtl}. Cores: {Environment.ProcessorCount}.");
        await RealTime.PassAsync(Aftermath);
        await LockctlAsync("wait");
        await ReportAsync($"After {Aftermath.TotalSeconds} s without a restart");
        foreach (var (at, master) in masters.Index())
        {
            touched.UnionWith(await ForeignKeys.FindProblemsAsync(foreign));
            await master.RestartAsync(keepData: false);
            var restarted = Now();
            await foreign[at].ReseedAsync();
            var killing = KillsCopier && at == 1 ? KillCopierAsync(master) : Task.CompletedTask;
            var voting = isMixed ? Task.FromResult("") : TimeAdmissionAsync(master, restarted);
            await LockctlAsync("wait");
            var waited = Now() - restarted;
            await killing;
            await ReportAsync($"Master {at + 1}: {await voting}lockctl wait took {waited.TotalSeconds:0.0} s");
        }

        await RealTime.PassAsync(Aftermath);
        var (lost, failed) = await ReportAsync(
            $"{Aftermath.TotalSeconds} s later, and after a renewal of every lock", question: "renew");
        await File.WriteAllLinesAsync("patch.log", [.. _silos.SelectMany(static silo => silo.Lines), .. _client.Lines]);
        touched.UnionWith(await ForeignKeys.FindProblemsAsync(foreign));
        Console.WriteLine(string.Join('\n', touched.Prepend($"{touched.Count} foreign keys were changed or copied.")));
        return lost == 0 && failed == 0 && touched.Count == 0;
    }

    /// <summary>Polls rarely, to leave the processors to the silos.</summary>
    private static async Task UntilAsync(Func<Task<bool>> condition)
    {
        using var patience = new CancellationTokenSource(Patience, TimeProvider.System);
        using var timer = new PeriodicTimer(TimeSpan.FromMilliseconds(100));
        while (!await condition())
        {
            await timer.WaitForNextTickAsync(patience.Token);
        }
    }

    private static async Task<string> TimeAdmissionAsync(RedisServer master, TimeSpan restarted)
    {
        await UntilAsync(master.IsAdmittedAsync);
        return $"voted after {(Now() - restarted).TotalSeconds:0.0} s; ";
    }

    /// <summary>The copy has begun when the master has the fencing counter of a lock that is not renewed yet.</summary>
    private async Task KillCopierAsync(RedisServer master)
    {
        await UntilAsync(async () => await master.GetAsync("{lock:held/0}:fence") is not null);
        var claim = await master.GetAsync("{lock:}:copier") ?? throw new InvalidOperationException("The copy is over.");
        await _silos.Single(silo => claim.Contains($":{silo.Process.Id}:", StringComparison.Ordinal)).KillAsync();
        Console.WriteLine("The silo that was copying has been killed.");
    }

    private async Task LockctlAsync(string command)
    {
        string[] args = [command, "--store", Store, "--max-ttl", $"{maxTtl.TotalSeconds}s"];
        using var child = new ChildProcess(Build.Start(lockctl, args));
        await child.Process.WaitForExitAsync().WaitAsync(Patience);
        if (child.Process.ExitCode != 0)
        {
            throw new InvalidOperationException($"lockctl {command} failed: {string.Join('\n', child.Lines)}");
        }
    }

    private async Task StartSiloAsync(Build build, string youngMasters)
    {
        var ports = FreePorts.Find(2);
        string[] args =
            ["silo", membership.EndPoint, _clusterId, $"{ports[0]}", $"{ports[1]}", Store, youngMasters, $"{maxTtl}"];
        _silos.Add(new ChildProcess(Build.Start(build.Client, args)));
        await _silos[^1].HearAsync("ready");
    }

    private async Task<(int Lost, int Failed)> ReportAsync(string stage, string? question = null)
    {
        question ??= $"{Guid.NewGuid():N}";
        _client!.Tell(question);
        var answer = (await _client.HearAsync($"{question}:")).Split(' ')
            .Select(static number => int.Parse(number, CultureInfo.InvariantCulture)).ToArray();
        Console.WriteLine(
            $"{stage}. So far {answer[0]:N0} locks were lost, and {answer[3]:N0} of {answer[2] + answer[3]:N0} "
            + $"acquires failed. The shortest validity was {answer[1] / 1000.0:0.0} s.");
        return (answer[0], answer[3]);
    }
}

using System.Diagnostics;
using System.Text.Json;
using LockActors.Bench.Processes;
using LockActors.Bench.Systems;
using LockActors.Cluster;
using LockActors.Redis.Tests;
using LockActors.Silo.OwnRedis;
using LockActors.TestKit;

namespace LockActors.Bench.Harness;

/// <summary>The processes of all systems: five redis-servers for all, a silo process for each number of masters, and a
/// client process for each system, or several if a scenario needs them. All stay for the whole run, so that rounds can
/// take turns.</summary>
/// <param name="redisDelay">How long the replies of Redis to client processes are held back. Default: not at all.
/// </param>
internal sealed class Fleet(TimeSpan redisDelay = default) : IAsyncDisposable
{
    private const int Masters = 5;

    private readonly OwnRedisServers _servers = OwnRedisServers.Start(Masters);
    private readonly Dictionary<int, (Child Process, SiloPorts Ports)> _silos = [];
    private readonly Dictionary<Contender, List<Child>> _clients = [];
    private readonly Dictionary<string, DelayingProxy> _proxies = [];
    private RedisMeter? _meter;

    /// <summary>Starts what a system needs. False when it cannot run here.</summary>
    public async Task<bool> TryStartAsync(Contender contender, CancellationToken stop)
    {
        _meter ??= await RedisMeter.ConnectAsync(_servers.EndPoints);
        if (await ProblemOfAsync(contender) is { } problem)
        {
            Console.Error.WriteLine($"{contender.Name} is left out: {problem}.");
            return false;
        }

        _clients.Add(contender, []);
        await AddClientAsync(contender, stop);
        return true;
    }

    /// <summary>Runs a scenario, and returns what the client processes saw.</summary>
    public async Task<Measured> RunClientsAsync(
        Contender contender, Scenario scenario, TimeSpan duration, CancellationToken stop)
    {
        var clients = _clients[contender];
        while (clients.Count < scenario.Processes)
        {
            await AddClientAsync(contender, stop);
        }

        var order = Order.Run(scenario, duration);
        return Measured.Sum(await Task.WhenAll(
            clients.Take(scenario.Processes).Select(client => client.AskAsync<Measured>(order, stop))));
    }

    /// <summary>For how many seconds the processes of a system have compiled code. Node does not tell.</summary>
    public async Task<double> CompilingAsync(Contender contender, CancellationToken stop)
    {
        if (contender.Kind == Kind.NodeRedlock)
        {
            return 0;
        }

        var processes = _clients[contender].Append(SiloOf(contender)).OfType<Child>();
        var usages = await Task.WhenAll(processes.Select(one => one.AskAsync<Usage>(new Order(Work.Usage), stop)));
        return usages.Sum(static usage => usage.Compiling);
    }

    public async Task<Round> RunAsync(
        Contender contender, Scenario scenario, TimeSpan duration, CancellationToken stop)
    {
        var silo = SiloOf(contender);
        var siloBefore = silo is null ? null : await silo.AskAsync<Usage>(new Order(Work.Usage), stop);
        var redisBefore = await _meter!.ReadAsync();
        var (busy, begun) = (Machine.BusySeconds(), Stopwatch.GetTimestamp());
        var measured = await RunClientsAsync(contender, scenario, duration, stop);
        var (taken, seconds) = (Machine.BusySeconds() - busy, Stopwatch.GetElapsedTime(begun).TotalSeconds);
        var redis = await _meter.ReadAsync();
        var siloAfter = silo is null ? null : await silo.AskAsync<Usage>(new Order(Work.Usage), stop);

        var siloCpu = siloAfter is null ? 0 : siloAfter.Cpu - siloBefore!.Cpu;
        var redisCpu = redis.Cpu - redisBefore.Cpu;
        return new Round(
            contender,
            scenario,
            measured,
            siloCpu,
            siloAfter?.Allocated - siloBefore?.Allocated,
            redisCpu,
            redis.Commands - redisBefore.Commands - Masters,
            Math.Max(0, taken - measured.Cpu - siloCpu - redisCpu) / (seconds * Environment.ProcessorCount));
    }

    /// <summary>Lets the client do some work, and then reads what the system has used.</summary>
    public async Task<Levels> AskAsync(Contender contender, Work work, int keys, CancellationToken stop)
    {
        var client = await _clients[contender][0].AskAsync<Usage>(new Order(work, Keys: keys), stop);
        var silo = SiloOf(contender) is { } process
            ? await process.AskAsync<Usage>(new Order(work == Work.Collect ? work : Work.Usage), stop)
            : null;
        return new Levels(client, silo, await _meter!.ReadAsync());
    }

    public async ValueTask DisposeAsync()
    {
        await Task.WhenAll(
            _clients.Values.SelectMany(static clients => clients).Select(static one => one.DisposeAsync().AsTask()));
        await Task.WhenAll(_silos.Values.Select(static silo => silo.Process.DisposeAsync().AsTask()));
        _proxies.Values.ToList().ForEach(static proxy => proxy.Dispose());
        _meter?.Dispose();
        _servers.Dispose();
    }

    private static string NodeFolder => Path.Combine(AppContext.BaseDirectory, "node");

    private static async Task<string?> ProblemOfAsync(Contender contender) => contender switch
    {
        { Kind: Kind.NodeRedlock } => await NodePackages.InstallAsync(NodeFolder),
        { Home: LeaseHome.Postgres } => PostgresServer.WhyMissing,
        _ => null,
    };

    private async Task AddClientAsync(Contender contender, CancellationToken stop)
    {
        string[] masters = [.. _servers.EndPoints.Take(contender.Masters).Select(AddressOf)];
        var port = 0;
        if (contender.NeedsSiloProcess)
        {
            var ports = await SiloAsync(contender.Masters, stop);
            port = contender.Kind == Kind.Http ? ports.Http : ports.Gateway;
        }

        var client = contender.Kind == Kind.NodeRedlock
            ? Child.Start(contender.Name, new ProcessStartInfo("node", ["redlock-bench.js", .. masters])
            {
                WorkingDirectory = NodeFolder,
            })
            : Child.StartSelf(
                contender.Name, ["client", JsonSerializer.Serialize(new Opening(contender, port, masters))]);
        _clients[contender].Add(client);
        await client.HearAsync<Usage>(stop);
    }

    private string AddressOf(string master)
    {
        if (redisDelay > TimeSpan.Zero && !_proxies.ContainsKey(master))
        {
            _proxies.Add(master, new DelayingProxy(master, redisDelay));
        }

        return _proxies.GetValueOrDefault(master)?.EndPoint ?? master;
    }

    private Child? SiloOf(Contender contender) =>
        contender.NeedsSiloProcess ? _silos[contender.Masters].Process : null;

    private async Task<SiloPorts> SiloAsync(int masters, CancellationToken stop)
    {
        if (!_silos.TryGetValue(masters, out var silo))
        {
            var process = Child.StartSelf($"silo, {masters} masters", ["silo", .. _servers.EndPoints.Take(masters)]);
            _silos.Add(masters, (process, new SiloPorts(0, 0)));
            silo = (process, await process.HearAsync<SiloPorts>(stop));
            _silos[masters] = silo;
        }

        return silo.Ports;
    }
}

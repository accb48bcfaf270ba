using System.Globalization;
using LockActors.Silo.Settings;
using LockActors.TestKit;
using Orleans.Clustering.Redis;
using Orleans.Configuration;
using StackExchange.Redis;

namespace LockActors.Silo.Tests;

/// <summary>Servers that keep leases in memory and find each other in a membership table.</summary>
[Trait(TestLength.Name, TestLength.Medium)]
public sealed class SingleSiloGuardTests : IAsyncLifetime
{
    /// <summary>By SIGABRT.</summary>
    private const int SiloAborted = 134;

    private static readonly LockRequest Request = new() { Id = RequestId.New(), Ttl = TimeSpan.FromMinutes(10) };

    private readonly List<ChildProcess> _processes = [];
    private RedisServer? _membership;

    public async Task InitializeAsync()
    {
        if (RedisServer.WhyMissing is null)
        {
            _membership = await RedisServer.StartAsync();
        }
    }

    public async Task DisposeAsync()
    {
        _processes.ForEach(static process => process.Dispose());
        await (_membership?.DisposeAsync() ?? ValueTask.CompletedTask);
    }

    [RedisFact]
    public async Task Start_OfASecondSilo_IsRefusedInOneLineAndTheFirstGoesOn()
    {
        await using var first = await RunningSilo.StartAsync(Settings);
        Assert.True((await first.Service.AcquireAsync("held", Request)).IsGranted);

        var refusal = await Assert.ThrowsAsync<ServerHostException>(() => RunningSilo.StartAsync(Settings));

        Assert.Equal(ServerHostException.UsageExitCode, refusal.ExitCode);
        Assert.DoesNotContain('\n', refusal.Message);
        Assert.StartsWith("Without a lease store", refusal.Message, StringComparison.Ordinal);
        Assert.Contains($"127.0.0.1:{first.SiloPort}", refusal.Message, StringComparison.Ordinal);
        Assert.Contains("--store redis --redis HOST:PORT", refusal.Message, StringComparison.Ordinal);
        var other = Request with { Id = RequestId.New() };
        Assert.Equal(LockOutcome.Busy, (await first.Service.AcquireAsync("held", other)).Outcome);
        Assert.True((await first.Service.AcquireAsync("another", other)).IsGranted);
    }

    /// <summary>Orleans would abort each start until the clock comes to that time.</summary>
    [RedisFact]
    public async Task Start_WhereASiloStartedInTheFuture_IsRefusedUntilItsRowIsRemoved()
    {
        // With spare ports, so that a silo that moves takes none of another test's.
        var ports = FreePorts.Find(8);
        var settings = Settings with { SiloPort = ports[0], GatewayPort = ports[4], MayMovePorts = true };
        await (await RunningSilo.StartAsync(settings)).DisposeAsync();
        using var redis = await ConnectionMultiplexer.ConnectAsync(_membership!.EndPoint);
        var table = redis.GetDatabase();
        var name = new RedisClusteringOptions().CreateRedisKey(
            new ClusterOptions { ClusterId = settings.ClusterId, ServiceId = settings.ServiceId });
        var row = (await table.HashGetAllAsync(name)).Single(static field => field.Name != "Version");
        var address = row.Name.ToString().Split(':');
        var start = address[^1];

        // The first silo moved if its port was taken meanwhile.
        settings = settings with { SiloPort = int.Parse(address[^2], CultureInfo.InvariantCulture) };
        var tomorrow = $"{int.Parse(start, CultureInfo.InvariantCulture) + 86_400}";
        var future = row.Name.ToString().Replace(start, tomorrow, StringComparison.Ordinal);
        await table.HashSetAsync(
            name, future, row.Value.ToString().Replace(start, tomorrow, StringComparison.Ordinal));

        var refusal = await Assert.ThrowsAsync<ServerHostException>(() => RunningSilo.StartAsync(settings));

        Assert.Equal(ServerHostException.UnavailableExitCode, refusal.ExitCode);
        Assert.Contains($"redis-cli HDEL '{name}' '{future}'", refusal.Message, StringComparison.Ordinal);
        var said = DateTimeOffset.Parse(refusal.Message.Split("said ")[1].Split(',')[0], CultureInfo.InvariantCulture);
        Assert.InRange((said - TimeProvider.System.GetUtcNow()).TotalHours, 23, 25);
        Assert.True(await table.HashDeleteAsync(name, future));
        await (await RunningSilo.StartAsync(settings)).DisposeAsync();
    }

    /// <summary>Every day SingleSiloGuardTests of tests/Grains.Tests shows it with a table of its own.</summary>
    [RedisFact]
    [Trait(TestLength.Name, TestLength.Long)]
    public async Task Start_OfTwoSilosAtOnce_LetsAtMostOneIn()
    {
        ChildProcess[] silos = [Start(FreePorts.Find(2)), Start(FreePorts.Find(2))];

        // On a machine that stood still for long, one was declared dead by the other: it must end when it learns.
        await Poll.UntilAsync(
            () => silos.Any(static silo => silo.HasEnded) && silos.All(static silo => silo.HasEnded || IsIn(silo)),
            "at most one silo", ChildProcess.Patience);

        foreach (var silo in silos.Where(static silo => !IsIn(silo)))
        {
            await silo.Process.WaitForExitAsync();
            Assert.True(
                silo.Process.ExitCode == ServerHostException.UsageExitCode,
                $"exit code {silo.Process.ExitCode}: {string.Join('\n', silo.Lines)}");
        }
    }

    /// <summary>Every day SingleSiloGuardTests of tests/Grains.Tests shows that a silent silo is declared dead. That it
    /// ends when it wakes is shown here alone.</summary>
    [RedisFact]
    [Trait(TestLength.Name, TestLength.Long)]
    public async Task Start_BesideASiloThatStandsStill_EndsItWhenItWakes()
    {
        var first = await StartAsync();
        await first.Process.FreezeAsync();

        await using var second = await StartOnceAllowedAsync();
        Assert.True((await second.Service.AcquireAsync("held", Request)).IsGranted);

        await first.Process.ThawAsync();
        await first.Process.WaitForExitAsync().WaitAsync(ChildProcess.Patience);
        Assert.True(
            first.Process.ExitCode == SiloAborted,
            $"exit code {first.Process.ExitCode}: {string.Join('\n', first.Lines)}");
    }

    /// <summary>Every day SingleSiloGuardTests of tests/Grains.Tests shows it with a table of its own.</summary>
    [RedisFact]
    [Trait(TestLength.Name, TestLength.Long)]
    public async Task Start_AfterAKill_AtTheSameAddress_IsAllowed()
    {
        var (first, _, ports) = await SiloProcess.StartAsync(2, ArgumentsOf);
        _processes.Add(first);
        await first.KillAsync();

        await Start(ports).HearAsync(SiloProcess.Listening);
    }

    /// <summary>Orleans would wait an hour for the frozen Redis, which is longer than this test waits.</summary>
    [RedisFact]
    public async Task Stop_WhileTheMembershipTableIsAway_EndsWithItsTime()
    {
        var (silo, _, _) = await SiloProcess.StartAsync(2, ports =>
        [
            .. ArgumentsOf(ports, ",asyncTimeout=3600000,syncTimeout=3600000"), "--Drain:Timeout", "1s",
        ]);
        _processes.Add(silo);
        await _membership!.FreezeAsync();

        silo.Process.Terminate();
        await silo.Process.WaitForExitAsync().WaitAsync(ChildProcess.Patience);

        Assert.Equal(ServerHostException.DrainCutExitCode, silo.Process.ExitCode);
    }

    private SiloSettings Settings => new()
    {
        Clustering = ClusteringKind.Redis,
        Redis = _membership!.EndPoint,
    };

    private static bool IsIn(ChildProcess silo) =>
        silo.Lines.Any(static line => line.StartsWith(SiloProcess.Listening, StringComparison.Ordinal));

    private string[] ArgumentsOf(int[] ports) => ArgumentsOf(ports, "");

    private string[] ArgumentsOf(int[] ports, string redisOptions) =>
    [
        "--port", "0", "--silo-port", $"{ports[0]}", "--gateway-port", $"{ports[1]}",
        "--clustering", "redis", "--cluster-redis", _membership!.EndPoint + redisOptions,
    ];

    private ChildProcess Start(int[] ports)
    {
        var process = new ChildProcess("LockActors.Silo", ArgumentsOf(ports));
        _processes.Add(process);
        return process;
    }

    private async Task<ChildProcess> StartAsync()
    {
        var (process, _, _) = await SiloProcess.StartAsync(2, ArgumentsOf);
        _processes.Add(process);
        return process;
    }

    /// <summary>Starts a silo again and again, until the other one has been silent for long enough.</summary>
    private async Task<RunningSilo> StartOnceAllowedAsync()
    {
        RunningSilo? silo = null;
        await Poll.UntilAsync(
            async () =>
            {
                try
                {
                    silo = await RunningSilo.StartAsync(Settings);
                }
                catch (ServerHostException refusal) when (refusal.ExitCode == ServerHostException.UsageExitCode)
                {
                    // It has not been silent for long enough.
                }

                return silo is not null;
            },
            "a silo that is allowed", ChildProcess.Patience);
        return silo!;
    }
}

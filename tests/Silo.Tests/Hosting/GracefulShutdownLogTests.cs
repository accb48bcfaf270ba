using System.Runtime.Versioning;
using LockActors.Silo.Settings;
using LockActors.TestKit;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace LockActors.Silo.Tests;

/// <summary>A graceful stop logs no warnings.</summary>
[Trait(TestLength.Name, TestLength.Medium)]
public sealed class GracefulShutdownLogTests : IDisposable
{
    /// <summary>Stands in for a silo. After SIGTERM it runs until a file named after its port exists.</summary>
    private const string GatedRuntime = """
        #!/usr/bin/env bash
        trap 'stop=1' TERM
        echo listening
        until [[ $stop || ! -e $0 ]]; do sleep 0.05; done
        echo "stopping $3" >&2
        until [[ -e $0.$3 || ! -e $0 ]]; do sleep 0.05; done
        echo "stopped $3" >&2
        """;

    /// <summary>What Orleans logs of its probes and its directory depends on the load of the machine.</summary>
    private static readonly string[] OrleansUpkeep = ["sys.svc.", "MembershipService", "GrainDirectory"];

    private readonly DirectoryInfo _programs = Directory.CreateTempSubdirectory("lockactors-programs-");

    public void Dispose() => _programs.Delete(recursive: true);

    /// <summary>Silos that stop together would hand their locks to each other.</summary>
    [Fact]
    [UnsupportedOSPlatform("windows")]
    public async Task Stop_OfTheClusterScript_DrainsOneSiloAtATime()
    {
        var runtime = Path.Combine(_programs.FullName, "dotnet");
        await File.WriteAllTextAsync(runtime, GatedRuntime);
        File.SetUnixFileMode(runtime, UnixFileMode.UserRead | UnixFileMode.UserExecute);
        using var script = ClusterScript.Run(
            ["--silos", "3", "--port", "2000", "--redis", "127.0.0.1:1"], _programs.FullName);
        await script.HearAsync("A cluster of 3 silos");

        script.Process.Terminate();
        foreach (var port in new[] { 2000, 2001, 2002 })
        {
            await script.HearAsync($"stopping {port}");
            await File.WriteAllTextAsync($"{runtime}.{port}", "");
        }

        await Poll.UntilAsync(() => script.HasEnded, "the end of the script", ChildProcess.Patience);
        Assert.Equal(
            ["stopping 2000", "stopped 2000", "stopping 2001", "stopped 2001", "stopping 2002", "stopped 2002"],
            script.Lines.Where(static line => line.StartsWith("stop", StringComparison.Ordinal)));
    }

    [Fact]
    public async Task Stop_OfASilo_EndsThePollingOfTheOrleansDashboard()
    {
        await using var silo = await RunningSilo.StartAsync(new SiloSettings());
        var management = silo.Services.GetRequiredService<IGrainFactory>().GetGrain<IManagementGrain>(0);
        SiloAddress[] address = [silo.Services.GetRequiredService<ILocalSiloDetails>().SiloAddress];
        Assert.Single(await management.GetRuntimeStatistics(address));

        silo.Services.GetRequiredService<IHostApplicationLifetime>().StopApplication();

        await Assert.ThrowsAsync<SiloUnavailableException>(() => management.GetRuntimeStatistics(address));
        Assert.Single(await management.GetHosts());
    }

    [RedisFact]
    [Trait(TestLength.Name, TestLength.Long)]
    public async Task Stop_OfAClusterWithHeldLocksAndOpenStreams_LogsNoWarning()
    {
        using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false });
        await using var cluster = await ClusterScript.StartAsync();
        await ClusterScriptTests.AssertSharesLocksAsync(http, cluster);
        await using var first = await http.GetStreamAsync($"http://127.0.0.1:{cluster.Port}/v1/events");
        await using var second = await http.GetStreamAsync($"http://127.0.0.1:{cluster.Port + 1}/v1/events");
        var before = cluster.Script.Lines.Length;

        Assert.Equal(0, await cluster.StopAsync());

        await Poll.UntilAsync(() => cluster.Script.HasEnded, "the last line", ChildProcess.Patience);
        var lines = cluster.Script.Lines[before..];
        Assert.Equal(2, lines.Count(static line => line.Contains("[4007]", StringComparison.Ordinal)));
        Assert.DoesNotContain(lines, static line => line.Split(' ') is [_, "warn:" or "fail:" or "crit:", ..]
            && (line.Contains("management/", StringComparison.Ordinal)
                || !OrleansUpkeep.Any(part => line.Contains(part, StringComparison.Ordinal))));
    }
}

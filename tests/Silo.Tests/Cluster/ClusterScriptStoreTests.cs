using System.Runtime.Versioning;
using LockActors.TestKit;

namespace LockActors.Silo.Tests;

/// <summary>Where the silos of <c>./run.sh --silos N</c> keep their leases.</summary>
[Trait(TestLength.Name, TestLength.Medium)]
public sealed class ClusterScriptStoreTests : IDisposable
{
    private const string Postgres = "Host=127.0.0.1;Username=u";

    private readonly DirectoryInfo _programs = Directory.CreateTempSubdirectory("lockactors-programs-");

    public void Dispose() => _programs.Delete(recursive: true);

    [Theory]
    [InlineData(
        "--store none is for one silo; several need redis, redlock or postgres", "--silos", "2", "--store", "none")]
    [InlineData(
        "--store postgres needs --postgres 'Host=...;Database=...;Username=...'; nothing is started for it",
        "--silos", "2", "--store", "postgres")]
    public async Task Cluster_WithoutACommonStore_IsRefused(string error, params string[] args)
    {
        using var script = ClusterScript.Run(args);

        await script.HearAsync(error);
        await script.Process.WaitForExitAsync().WaitAsync(ChildProcess.Patience);

        Assert.Equal((64, error), (script.Process.ExitCode, Assert.Single(script.Lines)));
    }

    [Theory]
    [InlineData("")]
    [InlineData("mine", "--cluster-id", "mine")]
    [InlineData("mine", "--cluster-id=mine")]
    [UnsupportedOSPlatform("windows")]
    public async Task Cluster_InPostgres_TellsItToEachSilo(string id, params string[] args)
    {
        // A runtime that says what it is told, and stays.
        var runtime = Path.Combine(_programs.FullName, "dotnet");
        await File.WriteAllTextAsync(runtime, "#!/bin/sh\nshift\necho \"listening: $*\"\nexec sleep 600\n");
        File.SetUnixFileMode(runtime, UnixFileMode.UserRead | UnixFileMode.UserExecute);
        using var script = ClusterScript.Run(
            ["--silos", "2", "--port", "2000", "--redis", "127.0.0.1:1", "--postgres", Postgres, .. args],
            _programs.FullName);

        var ready = await script.HearAsync(ClusterScript.Ready);

        Assert.StartsWith($"with the cluster id {(id.Length > 0 ? id : "local-2000-")}", ready);
        foreach (var port in new[] { 2000, 2001 })
        {
            var told = await script.HearAsync($"listening: --port {port} --silo-port {port + 10_000} ");
            Assert.Equal(2, told.Split("--cluster-id").Length);
            Assert.Contains($" --cluster-id {id}", told, StringComparison.Ordinal);
            Assert.EndsWith(
                $" --store postgres --postgres {Postgres} --clustering redis --cluster-redis 127.0.0.1:1",
                told, StringComparison.Ordinal);
        }

        script.Process.Terminate();
        await script.Process.WaitForExitAsync().WaitAsync(ChildProcess.Patience);
    }

    [PostgresFact(WithRedis = true)]
    [Trait(TestLength.Name, TestLength.Long)]
    public async Task Cluster_InPostgres_SharesItsLocks()
    {
        await using var postgres = await PostgresServer.StartAsync();
        using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false });
        await using var cluster = await ClusterScript.StartAsync("--postgres", postgres.Connection);

        await ClusterScriptTests.AssertSharesLocksAsync(http, cluster);

        Assert.Equal(0, await cluster.StopAsync());
    }
}

using LockActors.TestKit;

namespace LockActors.Silo.Tests;

/// <summary>A server process that keeps its leases in a file.</summary>
[Trait(TestLength.Name, TestLength.Medium)]
public sealed class FileStoreTests
{
    [Fact]
    public async Task Server_ThatIsKilled_IsFollowedByOneWithItsLeases_AndByNoneBefore()
    {
        await using var folder = new TempFolder();
        var (first, address, _) = await SiloProcess.StartAsync(3, Arguments);
        using var killed = first;
        using var before = PatientHttp.Connect(address);
        var grant = (await before.AcquireAsync(Some.Key, Some.LockRequest(1, ttl: 600))).Grant!;
        if (OperatingSystem.IsLinux())
        {
            // A cleaner of temporary files must not let a second server in.
            File.Delete(folder.PathOf("locks.db-server"));
        }

        using var beside = new ChildProcess(Executables.OfThisBuild("LockActors.Silo", Arguments(FreePorts.Find(3))));
        await beside.Process.WaitForExitAsync().Soon();
        Assert.Contains(beside.Lines, static line => line.Contains("another server uses this file"));

        killed.Process.Kill();
        await killed.Process.WaitForExitAsync();
        (var second, address, _) = await SiloProcess.StartAsync(3, Arguments);
        using var next = second;
        using var after = PatientHttp.Connect(address);

        Assert.Equal(LockOutcome.Busy, (await after.AcquireAsync(Some.Key, Some.LockRequest(2))).Outcome);
        Assert.Equal(RenewOutcome.Renewed, (await after.RenewAsync(Some.Key, grant.LeaseId, grant.Ttl)).Outcome);

        string[] Arguments(int[] ports) => ArgumentsOf(folder, ports);
    }

    /// <summary>Such a server claims only the file beside the lease file.</summary>
    [Fact]
    public async Task Server_BesideOneOfAnEarlierRelease_DoesNotStart()
    {
        await using var folder = new TempFolder();
        await using var claim = File.Open(
            folder.PathOf("locks.db-server"), FileMode.Create, FileAccess.Write, FileShare.None);

        using var server = new ChildProcess(
            Executables.OfThisBuild("LockActors.Silo", ArgumentsOf(folder, FreePorts.Find(3))));

        await server.Process.WaitForExitAsync().Soon();
        Assert.Contains(server.Lines, static line => line.Contains("another server uses this file"));
    }

    private static string[] ArgumentsOf(TempFolder folder, int[] ports) =>
    [
        "--port", $"{ports[0]}", "--silo-port", $"{ports[1]}", "--gateway-port", $"{ports[2]}",
        "--Store:Path", folder.PathOf("locks.db"), "--Store:CommandTimeout", "30s",
    ];
}

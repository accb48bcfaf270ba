using System.Runtime.InteropServices;
using System.Runtime.Versioning;
using LockActors.Actors;
using LockActors.TestKit;
using Microsoft.Extensions.DependencyInjection;

namespace LockActors.Sqlite.Tests;

/// <summary>The leases and file permissions that a program leaves for the next one.</summary>
public sealed class ProcessExitTests : FileTestBase
{
    [Theory]
    [InlineData(null)]
    [InlineData("named")]
    public async Task Exit_RightAfterARelease_FreesItsLockAndNoOther(string? name)
    {
        var services = new ServiceCollection().AddSingleton<TimeProvider>(Clock);
        (name is null ? services.AddLockClient() : services.AddLockClient(name)).UseFile(Path);
        await using var provider = services.BuildServiceProvider();
        var service = provider.GetRequiredKeyedService<ILockService>(name);
        await AskAsync(service, key: "held");
        await service.ReleaseAsync("a", (await AskAsync(service)).Grant!.LeaseId);
        await service.ReleaseAsync("a", (await AskAsync(service)).Grant!.LeaseId);

        await ((FileLeaseStore)provider.GetRequiredKeyedService<ILeaseStore>(name)).FinishAsync().Soon();

        Assert.Equal("held", Sql("SELECT group_concat(key) FROM locks WHERE state IS NOT NULL"));
    }

    [Fact]
    [UnsupportedOSPlatform("windows")]
    public async Task Files_MayBeWrittenByTheGroup_WhereTheUmaskAllowsIt()
    {
        var before = SetUmask(0b111);
        try
        {
            await AskAsync(Process());
        }
        finally
        {
            _ = SetUmask(before);
        }

        Assert.All(["", "-wal", "-shm"], end => Assert.Equal(0b110_110_000, (int)File.GetUnixFileMode(Path + end)));
    }

    [DllImport("libc", EntryPoint = "umask")]
    private static extern int SetUmask(int mask);
}

using LockActors.Cli.Processes;
using LockActors.TestKit;

namespace LockActors.Cli.Tests;

/// <summary>A lease that lockctl cannot hand over is known to no one, so it must not stay.</summary>
[Trait(TestLength.Name, TestLength.Medium)]
public sealed class UndeliveredLeaseTests(SharedServer shared) : IClassFixture<SharedServer>
{
    private readonly Server _server = shared.Server;

    [Theory]
    [InlineData("full/text", "")]
    [InlineData("full/json", "--json")]
    public async Task Acquire_ThatCannotWriteTheLease_ReleasesTheLock(string key, string option)
    {
        string[] toAFullDisk = ["sh", "-c", "exec \"$@\" > /dev/full", "sh"];
        string[] args = ["acquire", key, "--ttl", "10m", .. option.Split(' ', StringSplitOptions.RemoveEmptyEntries)];

        using var acquire = Started.LockCtlBehind(toAFullDisk, _server.Address, args);

        Assert.Equal(ExitCodes.CannotWrite, await acquire.ExitCodeAsync());
        var error = await acquire.Error;
        Assert.Contains("lockctl: the output cannot be written: ", error, StringComparison.Ordinal);
        Assert.Contains($"lockctl: lock '{key}' was released", error, StringComparison.Ordinal);
        Assert.Equal(LockState.Free, (await _server.Service.GetAsync(key)).State);
    }

    [Fact]
    public async Task Acquire_WhoseReaderHasGone_ReleasesTheLock()
    {
        var holder = await _server.TakeAsync("piped");
        using var acquire = Started.LockCtl(_server.Address, "acquire", "piped", "--ttl", "10m");
        await _server.WaitersAsync("piped", 1);

        acquire.CloseOutput();
        await _server.Service.ReleaseAsync("piped", holder.LeaseId);

        Assert.Equal(ExitCodes.Signal + Libc.SigPipe, await acquire.ExitCodeAsync());
        Assert.Equal(LockState.Free, (await _server.Service.GetAsync("piped")).State);
    }

    [Theory]
    [InlineData("--ttl")]
    [InlineData("--at-least")]
    public async Task Run_OfACommandThatCannotStart_ReleasesTheLock(string option)
    {
        // Neither a script nor a program.
        const string Script = "f=$(mktemp); printf '\\0\\n' > $f; chmod +x $f; \"$@\" $f; e=$?; rm $f; exit $e";
        string[] behind = ["sh", "-c", Script, "sh"];

        using var run = Started.LockCtlBehind(behind, _server.Address, "run", "broken", option, "10m", "--");

        Assert.Equal(ExitCodes.CannotExecute, await run.ExitCodeAsync());
        Assert.Contains("it is neither a script nor a program for this machine", await run.Error);
        Assert.Equal(LockState.Free, (await _server.Service.GetAsync("broken")).State);
    }
}

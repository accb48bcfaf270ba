using System.Diagnostics;
using LockActors.Cli.Processes;

namespace LockActors.Cli.Tests;

/// <summary>How a command is stopped on Windows. The command is cat, which ends when its input is closed.</summary>
public sealed class WindowsCommandProcessTests : IDisposable
{
    private const int SigHup = 1;
    private const int SigInt = 2;
    private const int SigQuit = 3;

    private static readonly TimeSpan LongGrace = TimeSpan.FromHours(1);

    private readonly Process _process = Process.Start(
        new ProcessStartInfo("cat") { RedirectStandardInput = true, RedirectStandardOutput = true })!;

    private readonly SignalHandler _signals = new();
    private readonly CommandProcess _child;

    public WindowsCommandProcessTests() => _child = _signals.Start(() => new WindowsCommandProcess(_process))!;

    public void Dispose()
    {
        _process.Kill();
        _child.Dispose();
    }

    [Theory]
    [InlineData(SigInt)]
    [InlineData(SigQuit)]
    public async Task Command_AfterCtrlC_MayEndWithinTheGrace(int signal)
    {
        _signals.Take(signal);
        var stop = _child.StopAsync(LongGrace);
        _process.StandardInput.Close();
        await stop.WaitAsync(Started.Patience);

        Assert.True(_signals.Terminated.IsCancellationRequested);
        Assert.Equal(0, await _child.Ended);
    }

    [Fact]
    public async Task Command_ThatIgnoresCtrlC_IsKilledAfterTheGrace()
    {
        _signals.Take(SigInt);
        await _child.StopAsync(TimeSpan.FromMilliseconds(1)).WaitAsync(Started.Patience);

        Assert.NotEqual(0, await _child.Ended);
    }

    [Fact]
    public async Task Command_WhoseLockIsLost_IsKilledAtOnce()
    {
        await _child.StopAsync(LongGrace).WaitAsync(Started.Patience);

        Assert.NotEqual(0, await _child.Ended);
    }

    [Fact]
    public async Task Command_WhoseConsoleCloses_IsKilledAtOnce()
    {
        _signals.Take(SigHup);

        Assert.NotEqual(0, await _child.Ended.WaitAsync(Started.Patience));
    }
}

using System.ComponentModel;
using System.Diagnostics;

namespace LockActors.Cli.Processes;

/// <summary>A command on a system other than Linux, started by .NET. Signals and the grace period apply only to the
/// command itself.</summary>
internal class PortableCommandProcess : CommandProcess
{
    private readonly Process _process;

    protected PortableCommandProcess(Process process)
    {
        _process = process;
        Ended = WaitAsync();
    }

    public override Task<int> Ended { get; }

    /// <inheritdoc cref="CommandProcess.Start"/>
    public static new PortableCommandProcess? Start(
        string path, string[] words, IReadOnlyDictionary<string, string> environment, Action<string> say)
    {
        try
        {
            return Run(path, words.Skip(1), environment);
        }
        catch (Win32Exception error) when (ScriptShebang.IsForShell(path, error.NativeErrorCode))
        {
            return Run(ScriptShebang.Shell, words.Skip(1).Prepend(path), environment);
        }
        catch (Win32Exception error)
        {
            say($"{words[0]}: {ScriptShebang.Explain(path, error.NativeErrorCode)}");
            return null;
        }
    }

    private static PortableCommandProcess? Run(
        string path, IEnumerable<string> arguments, IReadOnlyDictionary<string, string> environment)
    {
        var start = new ProcessStartInfo(path, arguments) { UseShellExecute = false };
        foreach (var (name, value) in environment)
        {
            start.Environment[name] = value;
        }

        if (Process.Start(start) is not { } process)
        {
            return null;
        }

        return OperatingSystem.IsWindows() ? new WindowsCommandProcess(process) : new PortableCommandProcess(process);
    }

    public override void Send(int signal)
    {
        if (!_process.HasExited)
        {
            Libc.Send(_process.Id, signal);
        }
    }

    public override async Task StopAsync(TimeSpan grace)
    {
        Send(Libc.SigTerm);
        try
        {
            await Ended.WaitAsync(grace, TimeProvider.System).ConfigureAwait(false);
        }
        catch (TimeoutException)
        {
            // The grace period has elapsed.
        }

        Kill();
        await Ended.ConfigureAwait(false);
    }

    public override void Dispose() => _process.Dispose();

    /// <summary>Kills the command and its descendants.</summary>
    protected void Kill() => _process.Kill(entireProcessTree: true);

    private async Task<int> WaitAsync()
    {
        await _process.WaitForExitAsync().ConfigureAwait(false);
        return _process.ExitCode;
    }
}

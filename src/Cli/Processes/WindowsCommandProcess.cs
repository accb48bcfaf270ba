using System.Diagnostics;

namespace LockActors.Cli.Processes;

/// <summary>A command on Windows, where lockctl cannot ask one process to end. Only the console can, with Ctrl-C or
/// Ctrl-Break, so only these are followed by a grace period.</summary>
internal sealed class WindowsCommandProcess(Process process) : PortableCommandProcess(process)
{
    /// <summary>STATUS_CONTROL_C_EXIT, the exit code of a process that does not handle Ctrl-C.</summary>
    private const int ControlCExit = unchecked((int)0xC000013A);

    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(20);

    /// <summary>The job object that tracks the command's descendants. A wrapper may end at once on Ctrl-C, while the
    /// program that it started still cleans up.</summary>
    private readonly WindowsJobObject? _job = WindowsJobObject.TryCreate(process);

    private volatile bool _isAskedToEnd;

    /// <summary>Whether Ctrl-C killed the command, which may happen before lockctl has handled it.</summary>
    public override bool EndedBySignal => Ended is { IsCompletedSuccessfully: true, Result: ControlCExit };

    public override bool IsWholeTree => true;

    private bool IsRunning => !Ended.IsCompleted || _job is { HasProcesses: true };

    public override bool TryBeginConsoleStop()
    {
        _isAskedToEnd = true;
        return true;
    }

    public override void Send(int signal) => KillTree();

    public override async Task StopAsync(TimeSpan grace)
    {
        var time = TimeProvider.System;
        var killAt = time.Monotonic() + (_isAskedToEnd || EndedBySignal ? grace : TimeSpan.Zero);
        while (IsRunning)
        {
            if (time.Monotonic() >= killAt)
            {
                KillTree();
            }

            await Task.Delay(PollInterval, time).ConfigureAwait(false);
        }
    }

    public override void Dispose()
    {
        _job?.Dispose();
        base.Dispose();
    }

    private void KillTree()
    {
        // The job lacks a process that the command started before it joined the job.
        if (!Ended.IsCompleted)
        {
            Kill();
        }

        _job?.Kill();
    }
}

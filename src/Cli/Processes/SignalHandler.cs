using System.Runtime.InteropServices;
using System.Runtime.Versioning;

namespace LockActors.Cli.Processes;

/// <summary>Handles the signals that would terminate lockctl. While it waits for the lock they cancel the wait; once
/// the command runs they are forwarded to it, and lockctl exits with the command. A signal that was ignored at startup,
/// as under nohup, stays ignored.</summary>
/// <remarks>The handlers stay registered for the life of the process. A signal may be delivered late, and without a
/// handler it would kill lockctl before it returns the command's exit code.</remarks>
internal sealed class SignalHandler
{
    private static readonly List<PosixSignalRegistration> Registrations = [];

    /// <summary>How long to wait for the command to be suspended. A command that ignores the signal never is.</summary>
    private static readonly TimeSpan SuspendTimeout = TimeSpan.FromSeconds(2);

    private const int SigHup = 1;
    private const int SigInt = 2;
    private const int SigQuit = 3;
    private const int SigStop = 19;
    private const int SigTerminalStop = 20;

    private readonly Lock _gate = new();
    private readonly CancellationTokenSource _ended = new();
    private readonly CancellationTokenSource _terminated = new();
    private CommandProcess? _child;

    /// <summary>Registers the signal handlers of this process.</summary>
    public static SignalHandler OfThisProcess()
    {
        var signals = new SignalHandler();
        signals.Register();
        return signals;
    }

    /// <summary>The terminating signals that .NET can handle on Linux: SIGHUP, SIGINT, SIGQUIT, SIGUSR1, SIGUSR2,
    /// SIGALRM, SIGTERM, SIGSTKFLT, SIGXCPU, SIGVTALRM, SIGPROF, SIGIO, SIGPWR and the real-time signals that neither
    /// libc nor .NET uses.</summary>
    /// <param name="firstRealTime">SIGRTMIN, with which .NET suspends threads for a garbage collection.</param>
    public static int[] OnLinux(int firstRealTime) =>
    [
        SigHup, SigInt, SigQuit, 10, 12, 14, Libc.SigTerm, 16, 24, 26, 27, 29, 30,
        .. Enumerable.Range(firstRealTime + 1, ProcSignalMask.Last - firstRealTime),
    ];

    private void Register()
    {
        var ignored = ProcSignalMask.ReadInherited();
        Registrations.AddRange(OperatingSystem.IsLinux()
            ?
            [
                .. OnLinux(Libc.FirstRealTime).Where(signal => !ProcSignalMask.Has(ignored, signal)).Select(Register),
                .. RegisterStop(),
            ]
            :
            [
                Register(PosixSignal.SIGINT, SigInt),
                Register(PosixSignal.SIGTERM, Libc.SigTerm),
                Register(PosixSignal.SIGHUP, SigHup),
            ]);
        if (OperatingSystem.IsWindows())
        {
            // Ctrl-Break, which would end lockctl and leave the lock to expire.
            Registrations.Add(Register(PosixSignal.SIGQUIT, SigQuit));
        }
    }

    /// <summary>Cancelled by the first signal that arrives before the command has started.</summary>
    public CancellationToken Ended => _ended.Token;

    /// <summary>Cancelled when the command's grace period begins: SIGTERM was forwarded to its process tree, or a
    /// Windows console sent it Ctrl-C or Ctrl-Break.</summary>
    public CancellationToken Terminated => _terminated.Token;

    /// <summary>Whether SIGHUP, SIGINT, SIGQUIT or SIGTERM arrived while the command ran.</summary>
    public bool AskedToEnd { get; private set; }

    /// <summary>The most recent signal.</summary>
    public int Last { get; private set; }

    /// <summary>Starts the command and forwards signals to it from then on, including one that arrived just
    /// before.</summary>
    public CommandProcess? Start(Func<CommandProcess?> start)
    {
        lock (_gate)
        {
            _child = start();
            if (_child is not null && _ended.IsCancellationRequested)
            {
                Forward(_child, Last);
            }

            return _child;
        }
    }

    /// <summary>Stops forwarding after the command has exited, so that its intentional background processes get no
    /// signals.</summary>
    public void StopForwarding()
    {
        lock (_gate)
        {
            _child = null;
        }
    }

    private PosixSignalRegistration Register(int signal) => Register((PosixSignal)signal, signal);

    private PosixSignalRegistration Register(PosixSignal name, int signal) => PosixSignalRegistration.Create(
        name,
        context =>
        {
            context.Cancel = true;
            Take(signal);
        });

    /// <summary>Handles a signal that suspends lockctl.</summary>
    /// <remarks>Without a terminal, suspending lockctl's group does not reach the command, which would keep running
    /// while its lock is not renewed. So lockctl forwards the signal and then suspends itself. A terminal suspends
    /// both.</remarks>
    [SupportedOSPlatform("linux")]
    private PosixSignalRegistration[] RegisterStop() => ControllingTerminal.IsAttached
        ? []
        :
        [
            PosixSignalRegistration.Create(PosixSignal.SIGTSTP, context =>
            {
                context.Cancel = true;
                Pass(SigTerminalStop);

                // Wait now, because the wait status is lost once the command continues.
                _child?.AwaitStop(SuspendTimeout);
                Libc.Send(Environment.ProcessId, SigStop);
            }),
            PosixSignalRegistration.Create(PosixSignal.SIGCONT, _ => Pass(Libc.SigContinue)),
        ];

    private void Pass(int signal)
    {
        lock (_gate)
        {
            _child?.Send(signal);
        }
    }

    /// <summary>Handles a signal.</summary>
    public void Take(int signal)
    {
        lock (_gate)
        {
            Last = signal;
            if (_child is null)
            {
                _ = _ended.CancelAsync();
            }
            else if (signal is SigInt or SigQuit && _child.TryBeginConsoleStop())
            {
                AskedToEnd = true;
                _ = _terminated.CancelAsync();
            }
            else if (signal is SigInt or SigQuit && ControllingTerminal.IsInForeground)
            {
                // The terminal has already sent the signal to the command; a second one would often force it to quit.
                AskedToEnd = true;
            }
            else
            {
                Forward(_child, signal);
            }
        }
    }

    private void Forward(CommandProcess child, int signal)
    {
        AskedToEnd |= signal is SigHup or SigInt or SigQuit or Libc.SigTerm;
        child.Send(signal);
        if (signal == Libc.SigTerm && child.IsWholeTree)
        {
            _ = _terminated.CancelAsync();
        }
    }
}

using LockActors.Cli.Processes;
using LockActors.Client.Http;
using LockActors.TestKit;

namespace LockActors.Cli.Tests;

/// <summary>A run of lockctl in this process: for all that needs no process to show.</summary>
/// <remarks>Not for a run whose command starts: its children would become those of the tests.</remarks>
internal sealed class Called
{
    private readonly StringWriter _output = new();
    private readonly StringWriter _error = new();
    private readonly TextWriter _said;
    private readonly Task<int> _code;

    private Called(
        string? server, string[] args, TimeProvider time, (string Name, string Value)[] variables, bool isTerminal)
    {
        _said = TextWriter.Synchronized(_error);
        var known = variables.ToDictionary(variable => variable.Name, variable => variable.Value);
        _code = Task.Run(() => LockCtl.RunAsync(args, new Session
        {
            Output = TextWriter.Synchronized(_output),
            Error = _said,
            Variable = name => name == "LOCKACTORS_SERVER" ? server : known.GetValueOrDefault(name),
            Time = time,
            Signals = Signals,
            IsErrorTerminal = isTerminal,
        }));
    }

    /// <summary>The signals that this run alone gets.</summary>
    public SignalHandler Signals { get; } = new();

    public bool HasEnded => _code.IsCompleted;

    /// <summary>What it has written to standard error so far.</summary>
    public string Said
    {
        get
        {
            // The lock of a synchronized writer.
            lock (_said)
            {
                return _error.ToString();
            }
        }
    }

    /// <summary>Begins a run.</summary>
    /// <param name="server">The server that the environment names.</param>
    /// <param name="args">The command line.</param>
    /// <param name="time">The clocks. Default: the system's.</param>
    /// <param name="variables">What else the environment has.</param>
    public static Called Begin(
        string? server, string[] args, TimeProvider? time = null, params (string Name, string Value)[] variables) =>
        new(server, args, time ?? TimeProvider.System, variables, isTerminal: false);

    /// <summary>Begins a run whose standard error is a terminal.</summary>
    public static Called BeginOnTerminal(string server, string[] args, TimeProvider time) =>
        new(server, args, time, [], isTerminal: true);

    /// <summary>Runs lockctl to its end; as a process if it is one that was named.</summary>
    public static Task<(int Code, string Output, string Error)> LockCtlAsync(string? server, params string[] args) =>
        Started.IsNamed ? Started.LockCtlAsync(server, args) : Begin(server, args).EndAsync();

    public Task SaysThatItRetriesAsync() => Poll.UntilAsync(
        () => Task.FromResult(Said.Contains("retrying for", StringComparison.Ordinal)),
        () => $"a retry, not '{Said}'",
        Started.Patience);

    /// <summary>Skips the pauses between its attempts until it has ended. No attempt times out.</summary>
    public async Task<(int Code, string Output, string Error)> EndAsync(SimClock clock)
    {
        var longestPause = new HttpLockOptions().LongestRetry;
        await Poll.UntilAsync(
            () =>
            {
                clock.AdvanceToNextTimer(within: longestPause);
                return HasEnded;
            },
            "the end",
            Started.Patience);
        return await EndAsync();
    }

    /// <summary>Its exit code and what it wrote.</summary>
    public async Task<(int Code, string Output, string Error)> EndAsync()
    {
        var code = await _code.WaitAsync(Started.Patience);
        return (code, _output.ToString(), _error.ToString());
    }
}

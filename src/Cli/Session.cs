using System.CommandLine;
using LockActors.Cli.Processes;
using LockActors.Client.Http;

namespace LockActors.Cli;

/// <summary>The context of one lockctl invocation: its output streams, environment, signals and lock server.</summary>
internal sealed class Session
{
    private const string DefaultServer = "http://127.0.0.1:8080";
    public const string KeyVariable = "LOCKACTORS_API_KEY";
    public const string ServerVariable = "LOCKACTORS_SERVER";

    private readonly TextWriter? _output;
    private readonly TextWriter? _error;
    private readonly bool? _isErrorTerminal;
    private string? _key;
    private HttpLockService? _service;
    private StderrLogger<HttpLockService>? _log;
    private HttpFailure? _failure;
    private SignalHandler? _signals;

    /// <summary>Where results go. Default: standard output, which is not opened before it is needed.</summary>
    public TextWriter Output
    {
        get => _output ?? Console.Out;
        init => _output = value;
    }

    /// <summary>Where messages go. Default: standard error, which is not opened before it is needed.</summary>
    public TextWriter Error
    {
        get => _error ?? Console.Error;
        init => _error = value;
    }

    /// <summary>Reads a variable of the environment. Default: that of the process.</summary>
    public Func<string, string?> Variable { get; init; } = Environment.GetEnvironmentVariable;

    /// <summary>The time provider. Default: the system's.</summary>
    public TimeProvider Time { get; init; } = TimeProvider.System;

    /// <summary>The signal handling for this run. Default: that of the process, registered on first access.</summary>
    public SignalHandler Signals
    {
        get => _signals ??= SignalHandler.OfThisProcess();
        init => _signals = value;
    }

    /// <summary>Whether messages go to an interactive terminal. Default: whether standard error is one.</summary>
    public bool IsErrorTerminal
    {
        get => _isErrorTerminal ?? (_error is null && !Console.IsErrorRedirected);
        init => _isErrorTerminal = value;
    }

    /// <summary>Whether the reader of standard output has closed it.</summary>
    public bool IsOutputGone => _output is null && Libc.IsOutputGone();

    /// <summary>The server of this run; null until one is opened.</summary>
    public string? Opened { get; private set; }

    /// <summary>The lease store that this run uses directly; null until one is opened.</summary>
    public string? Store { get; set; }

    /// <summary>The cause of the most recent failed store command; null if none failed.</summary>
    public string? StoreFailure { get; set; }

    /// <summary>The failure of the most recent request to the server; null if it succeeded.</summary>
    public HttpFailure? LastFailure => _failure ?? _service?.LastFailure;

    /// <summary>The API key, from the key file or the environment. It is never taken from the command line, which other
    /// users of the machine can read.</summary>
    public string? Key =>
        _key ??= Variable(KeyVariable) is { Length: > 0 } text ? ApiKeyExtractor.Find(text, out _) : null;

    /// <summary>Why the environment variable contains no valid API key, as the end of a sentence; null if it is valid
    /// or unset.</summary>
    public string? KeyProblem
    {
        get
        {
            var problem = default(string);
            if (Key is null && Variable(KeyVariable) is { Length: > 0 } text)
            {
                ApiKeyExtractor.Find(text, out problem);
            }

            return problem;
        }
    }

    /// <summary>Writes a result, and fails if it cannot be delivered.</summary>
    /// <exception cref="IOException">The write failed.</exception>
    public void HandOver(string result)
    {
        if (_output is null && !OperatingSystem.IsWindows())
        {
            Libc.WriteOutput(Console.OutputEncoding.GetBytes($"{result}\n"));
            return;
        }

        Output.WriteLine(result);
        Output.Flush();
    }

    /// <summary>Prints a message for the user on standard error.</summary>
    public void Say(string message) => Error.WriteLine($"lockctl: {DisplayText.Line(message)}");

    /// <summary>Returns the server's address, from the command line or the environment.</summary>
    /// <exception cref="UsageException">The address in the environment is invalid.</exception>
    public string NameOf(string? option)
    {
        var named = option ?? (Variable(ServerVariable) is { Length: > 0 } text ? text : DefaultServer);
        if (option is null && Check(named) is { } error)
        {
            throw new UsageException($"{ServerVariable}: {error}");
        }

        Opened = named;
        return named;
    }

    /// <summary>Returns why a server address is invalid, or null.</summary>
    public static string? Check(string server) =>
        ServerAddress.ProblemOf(server) is { } problem ? $"server {problem}" : null;

    /// <summary>Opens a lock service for a server.</summary>
    /// <param name="server">The server that the command line names, if any.</param>
    /// <param name="wait">How long the command waits for a lock.</param>
    public HttpLockService Open(string? server, TimeSpan wait = default)
    {
        _log = Log<HttpLockService>(wait);
        return _service = new(new Uri(NameOf(server)), HttpOptions(), Time, _log);
    }

    /// <summary>Reports that the server is unreachable and is being retried, unless that was already
    /// reported.</summary>
    public void SayTryingAgain() => _log?.SayTryingAgain(Opened!, LastFailure?.Reason);

    public HttpLockOptions HttpOptions() => new() { ApiKey = Key };

    /// <summary>Creates a logger that prints the client library's warnings.</summary>
    /// <param name="wait">How long the command waits for a lock.</param>
    public StderrLogger<T> Log<T>(TimeSpan wait = default) =>
        new(Say, () => LastFailure?.Reason ?? StoreFailure, Time, wait);

    /// <summary>Records the failure of a request that was not made through the lock service.</summary>
    public void Note(string server, HttpFailure failure)
    {
        Opened = server;
        _failure = failure;
    }

    /// <summary>Returns the System.CommandLine configuration for invoking a command.</summary>
    public InvocationConfiguration Configure()
    {
        var configuration = new InvocationConfiguration
        {
            EnableDefaultExceptionHandler = false,
            ProcessTerminationTimeout = null,
        };
        if (_output is not null)
        {
            configuration.Output = _output;
        }

        return configuration;
    }

    /// <summary>Explains an error in one line.</summary>
    public string Explain(LockException error)
    {
        if (Store is not null && error is LockUnavailableException { Detail: var cause })
        {
            var lockOf = error.Key.Value.Length == 0 ? "" : $" for '{error.Key}'";
            return $"the store is unavailable{lockOf}: {cause ?? Store}";
        }

        if (error is LockRejectedException { Violation.Field: "ttl" or TtlRejection.Field })
        {
            return TtlRejection.Rename(error.Message, "--ttl") + (Store is null ? "" : " --max-ttl sets the limit.");
        }

        var isUnknown = error is LockUnavailableException;
        return isUnknown || error is LockRejectedException { Violation.Field: "apiKey" }
            ? Explain(error, Opened, LastFailure?.Status, LastFailure?.Reason, Key is not null)
            : error.Message;
    }

    /// <summary>Explains an HTTP failure, depending on whether the caller has an API key.</summary>
    public static string Explain(LockException error, string? server, int? status, string? reason, bool hasKey)
    {
        const string Sources = $"{KeyVariable} or --key-file";
        var lockOf = error.Key.Value.Length == 0 ? "" : $" for '{error.Key}'";
        return status switch
        {
            401 when !hasKey => $"the API key is missing, set {Sources}: {server} returned {reason}",
            401 => $"the API key is wrong, see {Sources}: {server} returned {reason}",
            403 => $"the API key does not allow this: {server} returned {reason}",
            0 => $"{server} did not answer{lockOf}: {reason}",
            _ => error.Message,
        };
    }

    /// <summary>Reads the API key from a file. Returns an error message, or null on success.</summary>
    public string? ReadKey(string file)
    {
        try
        {
            _key = ApiKeyExtractor.Find(File.ReadAllText(file), out var problem);
            return problem is null ? null : $"--key-file '{file}' {problem}";
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            return $"--key-file '{file}' cannot be read";
        }
    }
}

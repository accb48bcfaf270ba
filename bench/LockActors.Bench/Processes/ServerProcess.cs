using System.Net;
using LockActors.TestKit;

namespace LockActors.Bench.Processes;

/// <summary>A server in a process of its own, which answers HTTP on a loopback port. Disposing kills it.</summary>
internal sealed class ServerProcess(string name, IEnumerable<string> command, int port) : IDisposable
{
    private const int LinesShown = 20;

    private static readonly HttpClient Http = new(new SocketsHttpHandler { UseProxy = false });
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(50);

    private readonly ChildProcess _child = new(Executables.Of(command));

    public Uri Address { get; } = new($"http://{IPAddress.Loopback}:{port}");

    /// <summary>Seconds of processor time since its start.</summary>
    public double Cpu
    {
        get
        {
            ThrowIfEnded();
            return _child.Process.TotalProcessorTime.TotalSeconds;
        }
    }

    /// <summary>Returns the body of a GET request. Repeats the request until the server answers with success.</summary>
    /// <exception cref="InvalidOperationException">The server has ended, or has not answered for minutes.</exception>
    public async Task<string> GetAsync(string path, CancellationToken cancellationToken)
    {
        var begun = TimeProvider.System.GetTimestamp();
        while (TimeProvider.System.GetElapsedTime(begun) < ChildProcess.Patience)
        {
            try
            {
                return await Http.GetStringAsync(new Uri(Address, path), cancellationToken);
            }
            catch (HttpRequestException)
            {
                ThrowIfEnded();
                await Task.Delay(PollInterval, cancellationToken);
            }
        }

        throw Failure($"does not answer {path}");
    }

    public void Dispose()
    {
        _child.Process.Kill();
        _child.Process.WaitForExit();
        _child.Dispose();
    }

    private void ThrowIfEnded()
    {
        if (_child.HasEnded)
        {
            throw Failure("has ended");
        }
    }

    private InvalidOperationException Failure(string problem) =>
        new($"{name} {problem}. Its last output:\n{string.Join('\n', _child.Lines.TakeLast(LinesShown))}");
}

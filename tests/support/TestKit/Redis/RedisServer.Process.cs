using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using System.Text;

namespace LockActors.TestKit;

public sealed partial class RedisServer
{
    private static readonly TimeSpan PingTimeout = TimeSpan.FromSeconds(1);

    /// <summary>False when redis-server ended instead of answering.</summary>
    private async Task<bool> TryStartAsync(int port)
    {
        _process = Process.Start(WithClock(StartInfo(port)))
            ?? throw new InvalidOperationException("redis-server did not start.");
        await Poll.UntilAsync(
            async () => _process.HasExited || await AnswersAsync(port),
            $"redis-server on port {port}", _options.StartTimeout);
        if (!_process.HasExited)
        {
            return true;
        }

        _process.Dispose();
        _process = null;
        return false;
    }

    private ProcessStartInfo StartInfo(int port)
    {
        var executable = ExecutableOf(_options.Product) ?? throw new InvalidOperationException(WhyNo(_options.Product));
        if (IsGarnet)
        {
            return new(executable, [.. GarnetArguments(port), .. _options.ExtraArguments, .. _restartArguments])
            {
                WorkingDirectory = _folder,
            };
        }

        var append = _options.Durable ? "yes" : "no";
        string[] file = _options.ConfigurationFile is null ? [] : [Path.Combine(_folder, "redis.conf")];
        Array.ForEach(file, path => File.WriteAllText(path, _options.ConfigurationFile));
        string[] announced = _relay is null
            ? []
            : ["--replica-announce-port", $"{AnnouncedPort}", "--cluster-announce-port", $"{AnnouncedPort}"];
        string[] program = [.. _options.Launcher, executable];
        return new ProcessStartInfo(program[0],
        [
            .. program[1..], .. file,
            "--bind", IPAddress.Loopback.ToString(), "--port", $"{port}",
            "--dir", _folder, "--logfile", "redis.log", "--daemonize", "no",
            "--save", "", "--appendonly", append, "--appendfsync", "always",
            .. announced, .. _options.ExtraArguments, .. _restartArguments,
        ])
        {
            WorkingDirectory = _folder,
        };
    }

    private async Task<bool> AnswersAsync(int port)
    {
        using var timeout = new CancellationTokenSource(PingTimeout);
        try
        {
            using var socket = new TcpClient();
            await socket.ConnectAsync(IPAddress.Loopback, port, timeout.Token);
            var questions = Encode("PING") + Encode(IsGarnet ? "CONFIG GET dir" : "INFO server");
            await socket.GetStream().WriteAsync(Encoding.ASCII.GetBytes(questions), timeout.Token);
            return await ReadsOwnAnswerAsync(socket.GetStream(), timeout.Token);
        }
        catch (Exception e) when (e is SocketException or IOException or OperationCanceledException)
        {
            return false;
        }
    }

    /// <summary>Compares the process id too, or the folder of Garnet, which reports none: the port may have gone to
    /// another server.</summary>
    private async Task<bool> ReadsOwnAnswerAsync(NetworkStream stream, CancellationToken token)
    {
        var identity = IsGarnet ? Path.GetFileName(_folder) : $"process_id:{_process?.Id}\r\n";
        var answer = new StringBuilder();
        var buffer = new byte[4096];
        int count;
        while ((count = await stream.ReadAsync(buffer, token)) > 0)
        {
            answer.Append(Encoding.ASCII.GetString(buffer, 0, count));
            var text = answer.ToString();
            if (text.StartsWith('-'))
            {
                return text.StartsWith("-NOAUTH", StringComparison.Ordinal);
            }

            if (text.Contains(identity, StringComparison.Ordinal))
            {
                return text.StartsWith("+PONG", StringComparison.Ordinal);
            }
        }

        return false;
    }

    private Process Running() => _process ?? throw new InvalidOperationException("The server is not running.");

    private string ReadLog()
    {
        var log = Path.Combine(_folder, "redis.log");
        return File.Exists(log) ? File.ReadAllText(log) : "(no log)";
    }
}

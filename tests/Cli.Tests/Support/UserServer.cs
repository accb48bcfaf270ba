using LockActors.TestKit;

namespace LockActors.Cli.Tests;

/// <summary>A server that a user starts where ASP.NET Core is told of other addresses: by the environment and by a file
/// of the working directory. It has the clients of <c>--demo</c>.</summary>
public sealed class UserServer : IAsyncLifetime
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("lockactors-user-");
    private ChildProcess? _process;

    /// <summary>Two ports that others ask for: the environment and the file.</summary>
    public int[] OtherPorts { get; } = FreePorts.Find(2);

    public Uri Address { get; private set; } = null!;

    /// <summary>What it has said so far.</summary>
    public string[] Lines => _process!.Lines;

    public async Task InitializeAsync()
    {
        await File.WriteAllTextAsync(
            Path.Combine(_folder.FullName, "appsettings.json"),
            $$"""
            {
              "Kestrel": { "Endpoints": { "x": { "Url": "http://127.0.0.1:{{OtherPorts[1]}}" } } },
              "LockActors": { "Http": { "Port": {{OtherPorts[1]}}, "Address": "0.0.0.0" }, "Auth": { "Open": true } }
            }
            """);
        var start = Executables.OfThisBuild("LockActors.Silo", ["--port", "0", "--demo"]);
        start.WorkingDirectory = _folder.FullName;
        start.Environment["ASPNETCORE_URLS"] = $"http://127.0.0.1:{OtherPorts[0]}";
        start.Environment["ASPNETCORE_PREFERHOSTINGURLS"] = "true";
        _process = new ChildProcess(start);
        Address = new Uri(await _process.HearAsync(SiloProcess.Listening));
    }

    public async Task DisposeAsync()
    {
        if (_process is not null)
        {
            await _process.KillAsync();
            _process.Dispose();
        }

        _folder.Delete(recursive: true);
    }
}

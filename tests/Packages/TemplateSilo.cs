using LockActors.TestKit;

namespace LockActors.Packages;

/// <summary>What <c>dotnet new lockactors-silo</c> makes, running as under <c>dotnet run</c> beside a Redis that has
/// just started.</summary>
public sealed class TemplateSilo(Packed packed) : IAsyncLifetime
{
    /// <summary>Also the name of a class of Orleans, which must not get in the way.</summary>
    internal const string Name = "Silo";

    private RedisServer? _redis;
    private ChildProcess? _silo;

    internal HttpClient Http { get; } = new(new SocketsHttpHandler { UseProxy = false });

    internal RedisServer Redis => _redis!;

    /// <summary>What it logged until it had started.</summary>
    internal string[] StartLog { get; private set; } = [];

    /// <inheritdoc/>
    public async Task InitializeAsync()
    {
        if (RedisServer.WhyMissing is not null)
        {
            return;
        }

        _redis = await RedisServer.StartAsync(new RedisServerOptions { MayHaveForgotten = true });
        var built = packed.Built(Name);
        var ports = FreePorts.Find(2);

        // The long timeouts are for a busy machine.
        _silo = Dotnet.Start(
            Path.GetDirectoryName(built)!, built, "--environment", "Development", "--Urls", "http://127.0.0.1:0",
            "--Orleans:Endpoints:SiloPort", $"{ports[0]}", "--Orleans:Endpoints:GatewayPort", $"{ports[1]}",
            "--ConnectionStrings:Redis", $"{_redis.EndPoint},{PatientRedis.Words}",
            "--Leases:CommandTimeout", "00:00:30");
        Http.BaseAddress = new Uri(await _silo.HearAsync("      Now listening on: "));
        await _silo.HearAsync("      Application started");
        StartLog = _silo.Lines;
    }

    /// <inheritdoc/>
    public async Task DisposeAsync()
    {
        Http.Dispose();
        _silo?.Dispose();
        if (_redis is not null)
        {
            await _redis.DisposeAsync();
        }
    }
}

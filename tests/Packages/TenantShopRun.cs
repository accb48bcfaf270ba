using System.Globalization;
using LockActors.TestKit;

namespace LockActors.Packages;

/// <summary>One run of the application in the folder <c>TenantShop</c>, on a Redis of its own.</summary>
public sealed class TenantShopRun(Packed packed) : IAsyncLifetime
{
    /// <summary>How many silos the cluster has. Each is replaced once.</summary>
    internal const int Silos = 4;

    private const string Name = "TenantShop";

    /// <summary>Only a run that hangs takes this long.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(10);

    private string[] _lines = [];

    internal static Application Application { get; } = new(
        Name, Application.Plain, "LockActors", "LockActors.Grains", "LockActors.TestingHost",
        "Microsoft.Orleans.Server 10.4.2", "Microsoft.Orleans.Clustering.Redis 10.4.2",
        "Microsoft.Orleans.Persistence.Redis 10.4.2", "Moq 4.21.0", "NSubstitute 5.3.0")
    {
        Files = Directory.GetFiles(Path.Combine(Source.Root, "tests", "Packages", Name))
            .ToDictionary(static path => Path.GetFileName(path), File.ReadAllText),
    };

    /// <summary>The counts that it printed, by name. A count of zero is not printed.</summary>
    internal IReadOnlyDictionary<string, long> Counts => _lines
        .Where(static line => !line.StartsWith('#'))
        .Select(static line => line.Split(" = "))
        .Where(static parts => parts.Length == 2)
        .ToDictionary(static parts => parts[0], static parts => long.Parse(parts[1], CultureInfo.InvariantCulture));

    /// <summary>All that it printed, with the first messages of each warning and failure.</summary>
    internal string Output => string.Join('\n', _lines);

    /// <inheritdoc/>
    public async Task InitializeAsync()
    {
        if (RedisServer.WhyMissing is not null)
        {
            return;
        }

        var built = packed.Built(Name);
        await using var redis = await RedisServer.StartAsync();

        // Each silo and each replacement has a silo port and a gateway port.
        using var shop = Dotnet.Start(
            packed.NewFolder(), built, "--redis", $"{redis.EndPoint},{PatientRedis.Words}",
            "--ports", string.Join(',', FreePorts.Find(Silos * 4)), "--waitForRenewals", $"{TestLength.IsLong}");
        await Poll.UntilAsync(() => shop.HasEnded, $"the end of {Name}", Patience);
        _lines = shop.Lines;
        Assert.True(_lines.Contains("done"), $"{Name} ended early:\n{Output}");
    }

    /// <inheritdoc/>
    public Task DisposeAsync() => Task.CompletedTask;
}

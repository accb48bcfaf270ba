using LockActors.Actors;
using LockActors.TestKit;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using NSubstitute;
using Orleans.Configuration;
using Orleans.Storage;

namespace LockActors.Grains.Tests;

/// <summary>What <c>AddLockGrains</c> makes of an application's services.</summary>
public sealed class SetupTests : IDisposable
{
    private readonly IServiceCollection _services = new ServiceCollection().AddOptions().AddLogging();
    private readonly ISiloBuilder _silo = Substitute.For<ISiloBuilder>();
    private ServiceProvider? _provider;

    public SetupTests() => _silo.Services.Returns(_services);

    public void Dispose() => _provider?.Dispose();

    [Fact]
    public void Store_IsThatOfTheApplication()
    {
        var store = Substitute.For<ILeaseStore>();
        _silo.AddLockGrains();
        _services.AddSingleton(store);

        Assert.Same(store, Options<LockGrainOptions>().Store);
    }

    [Fact]
    public void Store_ThatIsNamed_IsTaken()
    {
        var store = Substitute.For<ILeaseStore>();
        _services.AddSingleton(store);
        _silo.AddLockGrains(options => options.Store = store);

        Assert.Same(store, Options<LockGrainOptions>().Store);
    }

    [Fact]
    public void Store_ThatIsNamedBesideAnotherOfTheApplication_IsTaken()
    {
        var store = Substitute.For<ILeaseStore>();
        _services.AddSingleton(Substitute.For<ILeaseStore>());
        _silo.AddLockGrains(options => options.Store = store);

        Assert.Same(store, Options<LockGrainOptions>().Store);
    }

    [Fact]
    public void Stores_OfAnApplicationWithSeveral_AreRefused()
    {
        _services.AddSingleton(Substitute.For<ILeaseStore>()).AddSingleton(Substitute.For<ILeaseStore>());
        _silo.AddLockGrains();

        Assert.Throws<InvalidOperationException>(() => Options<LockGrainOptions>());
    }

    [Fact]
    public void Store_OfAnApplicationWithoutOne_IsMemory()
    {
        _silo.AddLockGrains();

        Assert.IsType<NoLeaseStore>(Options<LockGrainOptions>().Store);
    }

    [Fact]
    public void Store_MadeForShorterLeases_IsRefused()
    {
        var store = Substitute.For<ILeaseStore>();
        store.LongestTtl.Returns(TimeSpan.FromMinutes(10));
        _silo.AddLockGrains(options =>
        {
            options.Store = store;
            options.Limits = LockLimits.Default with { MaxTtl = TimeSpan.FromHours(2) };
        });
        _provider = _services.BuildServiceProvider();

        var error = Assert.Throws<OrleansConfigurationException>(
            () => Assert.Single(_provider.GetServices<IConfigurationValidator>().OfType<LockGrainOptionsValidator>())
                .ValidateConfiguration());

        Assert.Contains("Limits.MaxTtl is 02:00:00", error.Message, StringComparison.Ordinal);
        Assert.Contains("00:10:00", error.Message, StringComparison.Ordinal);
    }

    /// <summary>Null is Orleans' default. A lease with the default TTL has 20 s left when it is renewed.</summary>
    [Theory]
    [InlineData(null, null, true, LogLevel.Information)]
    [InlineData(6, 3, true, LogLevel.Information)]
    [InlineData(5, 4, true, LogLevel.Warning)]
    [InlineData(10, null, true, LogLevel.Warning)]
    [InlineData(2, 10, true, LogLevel.Warning)]
    [InlineData(1, null, true, LogLevel.None)]
    [InlineData(10, null, false, LogLevel.None)]
    public void ProbeTimeout_ThatIsLongForLocks_IsAWarningOnlyIfHeldLeasesCanExpire(
        int? seconds, int? probes, bool hasStore, LogLevel level)
    {
        var lines = new LogLines(LogLevel.Information);
        var warnings = new LogLines(LogLevel.Warning);
        var store = Substitute.For<ILeaseStore>();
        store.IsDurable.Returns(hasStore);
        _silo.AddLockGrains(options => options.Store = store).DisableStandbys();
        _services.AddLogging(logging => logging.AddProvider(lines).AddProvider(warnings));
        _services.Configure<ClusterMembershipOptions>(membership =>
        {
            membership.ProbeTimeout = seconds is { } own ? TimeSpan.FromSeconds(own) : membership.ProbeTimeout;
            membership.NumMissedProbesLimit = probes ?? membership.NumMissedProbesLimit;
        });
        var timeout = Options<ClusterMembershipOptions>().ProbeTimeout;

        _provider!.GetServices<IConfigurationValidator>().OfType<CrashDetectionWarning>().Single()
            .ValidateConfiguration();

        Assert.Equal(level == LogLevel.Warning ? 1 : 0, warnings.All.Count);
        Assert.Equal(
            level == LogLevel.None ? 0 : 1,
            lines.All.Count(line => line.Contains($"ProbeTimeout is {timeout}", StringComparison.Ordinal)));
    }

    [Fact]
    public void StoreIn_AGrainStorageOfTheSilo_IsTheStore()
    {
        _services.AddKeyedSingleton<IGrainStorage>("leases", new RowStorage());
        _silo.AddLockGrains().StoreIn("leases");
        _services.AddKeyedSingleton(TimeProviderNames.Grains, TimeProvider.System);

        Assert.Equal("grain storage 'leases' (RowStorage)", $"{Options<LockGrainOptions>().Store}");
    }

    [Fact]
    public void StoreIn_AGrainStorageThatIsNotThere_IsRefusedInOneLine()
    {
        _silo.AddLockGrains().StoreIn("leases");

        var error = Assert.Throws<OrleansConfigurationException>(() => Options<LockGrainOptions>());

        Assert.StartsWith("StoreIn(\"leases\") names a grain storage that the silo does not have", error.Message,
            StringComparison.Ordinal);
    }

    [Fact]
    public void StoreIn_WithAnOptionOutOfItsRange_IsRefused()
    {
        var silo = _silo.AddLockGrains();

        var error = Assert.Throws<ArgumentOutOfRangeException>(
            () => silo.StoreIn("leases", new GrainStorageOptions { CallTimeout = TimeSpan.FromMinutes(1) }));

        Assert.StartsWith("CallTimeout is 1m; it must be 50ms to 30s.", error.Message, StringComparison.Ordinal);
    }

    private T Options<T>()
        where T : class
    {
        _provider = _services.BuildServiceProvider();
        return _provider.GetRequiredService<IOptions<T>>().Value;
    }
}

using LockActors.Actors;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Logging;
using Orleans.Providers;

namespace LockActors.Grains;

/// <summary>The configuration section that chooses a silo's lease store and limits.</summary>
internal sealed class LockGrainsSection(IConfigurationSection section)
{
    private readonly IRedisStoreProvider? _redis = Type.GetType(IRedisStoreProvider.TypeName) is { } type
        ? (IRedisStoreProvider?)Activator.CreateInstance(type)
        : null;

    private enum ProviderType
    {
        Memory,
        Redis,
        Redlock,
        GrainStorage,
    }

    private IConfigurationSection Provider => section.GetSection(nameof(ProviderType));

    private IConfigurationSection Limits => section.GetSection(nameof(LockGrainOptions.Limits));

    private IConfigurationSection LongHeld => section.GetSection(nameof(LockGrainOptions.LongHeld));

    private IConfigurationSection KeyFamilies => section.GetSection(nameof(LockGrainOptions.KeyFamilies));

    private IConfigurationSection Standby => section.GetSection("Standby");

    public void ApplyTo(LockGrainsBuilder grains)
    {
        // A misspelt ProviderType is reported as an unknown key, and a missing package before its unknown keys.
        if (Provider.Text() is null)
        {
            RequireKnownKeys();
        }

        AddStore(grains, (ProviderType)Provider.Parse(typeof(ProviderType)));
        RequireKnownKeys();
        if (Standby.Text() is not null && Standby.Parse(typeof(bool)) is false)
        {
            grains.DisableStandbys();
        }

        grains.Services.Configure<LockGrainOptions>(Configure);
        grains.Services.AddSingleton<IConfigurationValidator>(
            services => new MisreadDurationWarning(Durations(), services.GetRequiredService<ILoggerFactory>()));
    }

    private IEnumerable<IConfigurationSection> Durations() =>
        new[] { typeof(LockGrainOptions), typeof(GrainStorageOptions), _redis?.OptionsType }.OfType<Type>()
            .SelectMany(section.DurationsOf).Concat(Limits.DurationsOf(typeof(LockLimits)));

    private void AddStore(LockGrainsBuilder grains, ProviderType type)
    {
        var masters = new RedisMasterSettings(section, grains.Configuration);
        switch (type)
        {
            case ProviderType.Memory:
                grains.Services.TryAddSingleton<ILeaseStore>(NoLeaseStore.Instance);
                break;
            case ProviderType.Redis:
                AddRedis(grains.Services, () => [masters.ReadOne()]);
                break;
            case ProviderType.Redlock:
                AddRedis(grains.Services, masters.ReadQuorum);
                break;
            case ProviderType.GrainStorage:
                var name = section.GetSection(RedisMasterSettings.ServiceKey).Text();
                grains.StoreIn(
                    name ?? ProviderConstants.DEFAULT_STORAGE_PROVIDER_NAME, section.BindTo(new GrainStorageOptions()));
                break;
        }
    }

    private void AddRedis(IServiceCollection services, Func<IReadOnlyList<RedisStoreSettings.Master>> readMasters)
    {
        var redis = _redis ?? throw Provider.Error($"is {Provider.Text()}, which needs the package LockActors.Redis");
        redis.AddStore(
            services,
            () => new(readMasters(), Limits.BindTo(new LockLimits()).MaxTtl, options => section.BindTo(options)));
    }

    private void Configure(LockGrainOptions options)
    {
        section.BindTo(options);
        options.Limits = Limits.BindTo(options.Limits with { });
        if (KeyFamilies.Exists())
        {
            options.KeyFamilies = [.. KeyFamilies.Items().Select(StrictBinder.Text).OfType<string>()];
        }

        if (LongHeld.Exists())
        {
            options.LongHeld = [.. LongHeld.Items().Select(StrictBinder.Text).OfType<string>()];
        }
    }

    /// <summary>Accepts the keys of every provider type, because the settings of an environment can override the type,
    /// but cannot remove a key. The store has no <c>MaxTtl</c> of its own: it gets that of the limits.</summary>
    private void RequireKnownKeys()
    {
        List<string> limits = [.. StrictBinder.KeysOf(typeof(LockLimits))];
        List<string> keys =
        [
            Provider.Key, Limits.Key, LongHeld.Key, KeyFamilies.Key, Standby.Key, .. RedisMasterSettings.Keys,
            .. StrictBinder.KeysOf(typeof(LockGrainOptions)),
            .. StrictBinder.KeysOf(typeof(GrainStorageOptions)),
            .. _redis is null ? [] : StrictBinder.KeysOf(_redis.OptionsType).Except(limits),
        ];
        section.RequireKnownKeys(keys, limits.Select(key => ConfigurationPath.Combine(Limits.Key, key)));
        Limits.RequireKnownKeys(limits);
    }
}

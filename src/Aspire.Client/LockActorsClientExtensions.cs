using LockActors.Aspire.Client;
using LockActors.Client;
using LockActors.Client.Http;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using OpenTelemetry.Metrics;
using OpenTelemetry.Trace;

namespace Microsoft.Extensions.Hosting;

/// <summary>Registers lock clients in an application that is started by an Aspire app host.</summary>
public static class LockActorsClientExtensions
{
    private const string Section = "LockActors:Client";

    /// <summary>Registers an <see cref="ILockClient"/> for the lock server named by a connection string, with a health
    /// check, traces and metrics. Settings are read from the section <c>LockActors:Client</c>, overridden by
    /// <c>LockActors:Client:NAME</c>. <see cref="LockClientOptions"/> are read from <c>Options</c> in each.</summary>
    /// <param name="builder">The application builder.</param>
    /// <param name="connectionName">The name of the connection string, which is the lock server's resource name in the
    /// app host.</param>
    /// <param name="configureSettings">Customizes the settings after they are read. Default: none.</param>
    /// <exception cref="InvalidOperationException">The connection string is invalid. A missing one is reported when the
    /// client is first used.</exception>
    public static void AddLockActorsClient(
        this IHostApplicationBuilder builder,
        string connectionName,
        Action<LockActorsClientSettings>? configureSettings = null) =>
        Add(builder, connectionName, serviceKey: null, configureSettings);

    /// <summary>Registers a keyed <see cref="ILockClient"/>, like <see cref="AddLockActorsClient"/>. Inject it with
    /// <c>[FromKeyedServices(name)]</c>.</summary>
    /// <param name="builder">The application builder.</param>
    /// <param name="name">The name of the connection string, which is also the service key.</param>
    /// <param name="configureSettings">Customizes the settings after they are read. Default: none.</param>
    /// <exception cref="InvalidOperationException">The connection string is invalid. A missing one is reported when the
    /// client is first used.</exception>
    public static void AddKeyedLockActorsClient(
        this IHostApplicationBuilder builder,
        string name,
        Action<LockActorsClientSettings>? configureSettings = null) =>
        Add(builder, name, name, configureSettings);

    private static void Add(
        IHostApplicationBuilder builder,
        string connectionName,
        string? serviceKey,
        Action<LockActorsClientSettings>? configureSettings)
    {
        ArgumentNullException.ThrowIfNull(builder);
        ArgumentException.ThrowIfNullOrEmpty(connectionName);
        var settings = ReadSettings(builder.Configuration, connectionName);
        configureSettings?.Invoke(settings);

        void Configure(LockClientOptions options)
        {
            builder.Configuration.GetSection($"{Section}:Options").Bind(options);
            builder.Configuration.GetSection($"{Section}:{connectionName}:Options").Bind(options);
        }

        var client = serviceKey is null
            ? builder.Services.AddLockClient(Configure)
            : builder.Services.AddLockClient(serviceKey, Configure);
        client.UseService(
            $"the lock server of ConnectionStrings:{connectionName}",
            provider => Connect(provider, settings, connectionName));
        Observe(builder.Services, settings, serviceKey);
    }

    private static LockActorsClientSettings ReadSettings(IConfiguration configuration, string connectionName)
    {
        var settings = new LockActorsClientSettings();
        configuration.GetSection(Section).Bind(settings);
        configuration.GetSection($"{Section}:{connectionName}").Bind(settings);
        if (configuration.GetConnectionString(connectionName) is { Length: > 0 } connectionString)
        {
            try
            {
                settings.Read(connectionString);
            }
            catch (ArgumentException)
            {
                // Do not quote the connection string: it may contain the API key.
                throw new InvalidOperationException(
                    $"ConnectionStrings:{connectionName} must be the address of a lock server, or "
                    + "Endpoint=ADDRESS;Key=KEY.");
            }
        }

        return settings;
    }

    private static HttpLockService Connect(
        IServiceProvider provider, LockActorsClientSettings settings, string connectionName)
    {
        var sources = $"ConnectionStrings:{connectionName}, or Endpoint in the section {Section}:{connectionName} or "
            + Section;
        if (settings.Endpoint is null)
        {
            throw new InvalidOperationException(
                $"The lock client has no server: set {sources}. An app host sets the first by WithReference(...).");
        }

        try
        {
            return new HttpLockService(
                settings.Endpoint,
                settings.Http,
                provider.GetRequiredService<TimeProvider>(),
                provider.GetService<ILogger<HttpLockService>>());
        }
        catch (ArgumentException error)
        {
            throw new InvalidOperationException($"{error.Message} It was read from {sources}.", error);
        }
    }

    private static void Observe(IServiceCollection services, LockActorsClientSettings settings, string? serviceKey)
    {
        if (!settings.DisableHealthChecks)
        {
            services.AddHealthChecks().AddLockClientCheck(
                serviceKey is null ? "LockActors.Client" : $"LockActors.Client_{serviceKey}", serviceKey);
        }

        if (!settings.DisableTracing)
        {
            services.ConfigureOpenTelemetryTracerProvider(static traces => traces.AddLockActorsInstrumentation());
        }

        if (!settings.DisableMetrics)
        {
            services.ConfigureOpenTelemetryMeterProvider(static metrics => metrics.AddLockActorsInstrumentation());
        }
    }
}

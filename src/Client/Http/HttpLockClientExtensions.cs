using LockActors;
using LockActors.Client;
using LockActors.Client.Http;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;

namespace Microsoft.Extensions.DependencyInjection;

/// <summary>Configures the lock client to use a lock server over HTTP.</summary>
public static class HttpLockClientExtensions
{
    /// <summary>Configures the lock client to use a lock server over HTTP, through
    /// <see cref="HttpLockService"/>.</summary>
    /// <param name="builder">The builder that <c>AddLockClient()</c> returned.</param>
    /// <param name="server">The server's address, for example <c>http://127.0.0.1:8080</c>.</param>
    /// <param name="configure">Customizes the options, which are named after the client and validated at startup.
    /// Default: the options from <c>services.Configure&lt;HttpLockOptions&gt;(...)</c>.</param>
    /// <exception cref="ArgumentException">The address is not an HTTP or HTTPS URL, or contains a user name or
    /// password.</exception>
    /// <exception cref="InvalidOperationException">The client already has a transport; the message names
    /// both.</exception>
    public static LockClientBuilder UseHttp(
        this LockClientBuilder builder, string server, Action<HttpLockOptions>? configure = null) =>
        builder.UseHttp(ServerAddress.Parse(server), configure);

    /// <summary>Configures the lock client to use a lock server over HTTP, through
    /// <see cref="HttpLockService"/>.</summary>
    /// <param name="builder">The builder that <c>AddLockClient()</c> returned.</param>
    /// <param name="server">The server's address, for example <c>http://127.0.0.1:8080</c>.</param>
    /// <param name="configure">Customizes the options, which are named after the client and validated at startup.
    /// Default: the options from <c>services.Configure&lt;HttpLockOptions&gt;(...)</c>.</param>
    /// <exception cref="ArgumentException">The address is not an HTTP or HTTPS URL, or contains a user name or
    /// password.</exception>
    /// <exception cref="InvalidOperationException">The client already has a transport; the message names
    /// both.</exception>
    public static LockClientBuilder UseHttp(
        this LockClientBuilder builder, Uri server, Action<HttpLockOptions>? configure = null)
    {
        ArgumentNullException.ThrowIfNull(builder);
        ServerAddress.Require(server, isResolved: true);
        var services = builder.Services;
        services.TryAddSingleton(TimeProvider.System);
        var name = builder.Name ?? Options.Options.DefaultName;
        services.AddCheckedOptions(name, static options => options.Validate(), configure);
        return builder.UseService($"UseHttp({server})", provider => new HttpLockService(
            server,
            provider.GetRequiredService<IOptionsMonitor<HttpLockOptions>>().Get(name),
            provider.GetRequiredService<TimeProvider>(),
            provider.GetService<ILogger<HttpLockService>>()));
    }
}

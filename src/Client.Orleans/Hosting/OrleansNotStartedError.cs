using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace LockActors.Client.Orleans;

/// <summary>Recognizes a call that failed because the application's silo or Orleans client has not started. Orleans
/// reports that as if no silo had the grain's class.</summary>
internal sealed class OrleansNotStartedError(IServiceProvider application)
{
    public const string Cause =
        "Orleans has not started in this process; hosted services start in the order of their registration, so add "
        + "one that takes a lock in StartAsync after UseOrleans or UseOrleansClient";

    private readonly IHostApplicationLifetime? _host = application.GetService<IHostApplicationLifetime>();
    private readonly IClusterManifestProvider? _manifests = application.GetService<IClusterManifestProvider>();

    /// <summary>Whether the host is still starting, and Orleans has no manifest of its cluster yet.</summary>
    public bool IsPending =>
        _host is { ApplicationStarted.IsCancellationRequested: false } && _manifests is { Current.Version.Major: < 0 };
}

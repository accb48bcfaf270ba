using LockActors.Contracts;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace LockActors.Client.Orleans;

/// <summary>Recognizes a call that failed because the application's silo or Orleans client has not started, or is
/// shutting down. Orleans reports both as if no silo had the grain's class, or as a passing fault.</summary>
internal sealed class OrleansLifetime(IServiceProvider application)
{
    public const string NotStarted =
        "Orleans has not started in this process; hosted services start in the order of their registration, so add "
        + "one that takes a lock in StartAsync after UseOrleans or UseOrleansClient";

    private const string Stopped =
        "Orleans has stopped in this process; hosted services stop in the reverse order of their registration, so add "
        + "one that uses locks after UseOrleans or UseOrleansClient";

    private const string LastSiloStopping = "this silo is stopping, and no other silo hosts lock grains";

    private readonly IHostApplicationLifetime? _host = application.GetService<IHostApplicationLifetime>();
    private readonly IClusterManifestProvider? _manifests = application.GetService<IClusterManifestProvider>();
    private readonly IServiceLifecycle? _orleans = application.GetService<IServiceLifecycle>();
    private readonly ILocalSilo? _lockHost = application.GetService<ILocalSilo>();
    private readonly bool _isSilo = application.GetService<ILocalSiloDetails>() is not null;
    private volatile string? _shutdownCause;

    /// <summary>Whether the host is still starting, and Orleans has no manifest of its cluster yet.</summary>
    public bool IsStarting =>
        _host is { ApplicationStarted.IsCancellationRequested: false } && _manifests is { Current.Version.Major: < 0 };

    /// <summary>Whether the latest failure of a call was due to the shutdown.</summary>
    public bool IsShutDown => _shutdownCause is not null;

    /// <inheritdoc cref="IStopsWithHost.CanRelease"/>
    public bool CanRelease => _shutdownCause != Stopped || _lockHost is { IsTerminating: true, IsLast: true };

    /// <summary>Records a failed call. Returns its cause if that is the shutdown, and otherwise null.</summary>
    public string? NoteFailure(Exception error)
    {
        if (_orleans is { Stopped.Token.IsCancellationRequested: true } || IsDisposed())
        {
            return _shutdownCause = Stopped;
        }

        var isLast = _lockHost is null
            ? _isSilo && _orleans is { Stopping.Token.IsCancellationRequested: true }
                && GrainCallErrors.LacksGrains(error)
            : _lockHost is { IsTerminating: true, IsLast: true };
        return _shutdownCause = isLast ? LastSiloStopping : null;
    }

    /// <summary>Whether the host is being disposed of, which can happen without a stop.</summary>
    private bool IsDisposed()
    {
        try
        {
            _ = application.GetService<IServiceLifecycle>();
            return false;
        }
        catch (ObjectDisposedException)
        {
            return true;
        }
    }
}

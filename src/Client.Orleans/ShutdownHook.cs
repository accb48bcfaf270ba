using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace LockActors.Client.Orleans;

/// <summary>The last moment at which Orleans makes calls: when its host begins to stop, or is disposed of without a
/// stop.</summary>
/// <remarks>A container disposes first of what it made last, and Orleans makes parts of itself while it starts. So one
/// of these is made once the host has started.</remarks>
internal sealed class ShutdownHook : IDisposable
{
    private Action? _onEnd;

    /// <summary>Calls back at that moment, perhaps twice, and holds up the end meanwhile.</summary>
    public static void Watch(IServiceProvider provider, Action onEnd)
    {
        if (provider.GetService<IHostApplicationLifetime>() is not { } host)
        {
            return;
        }

        host.ApplicationStopping.Register(onEnd);

        // Not registered for an application that uses only the lock grain's own overloads.
        host.ApplicationStarted.Register(() => provider.GetService<ShutdownHook>()?._onEnd = onEnd);
    }

    public void Dispose() => _onEnd?.Invoke();
}

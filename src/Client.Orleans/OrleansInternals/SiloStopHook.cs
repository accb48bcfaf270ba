using System.Collections.Concurrent;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;

namespace LockActors.Client.Orleans;

/// <summary>Runs callbacks when a stopping silo has deactivated its grains, and can still make calls.</summary>
/// <remarks>The silo subscribes it before it starts. A lock service can be created on any thread, and a subscription
/// from there would race with that start.</remarks>
internal sealed class SiloStopHook
{
    /// <summary>This package cannot name the type.</summary>
    private const string LifecycleType = "Orleans.Runtime.ISiloLifecycle, Orleans.Runtime";

    private const int AfterDeactivation = ServiceLifecycleStage.ApplicationServices + 1;

    private readonly ConcurrentQueue<Func<CancellationToken, Task>> _callbacks = new();

    /// <summary>False if the application is no silo, so that no callback will run.</summary>
    public bool IsInSilo { get; private set; }

    public static void AddTo(IServiceCollection services)
    {
        if (Type.GetType(LifecycleType) is { } lifecycle)
        {
            services.TryAddSingleton<SiloStopHook>();
            services.TryAddEnumerable(ServiceDescriptor.Singleton(
                typeof(ILifecycleParticipant<>).MakeGenericType(lifecycle),
                typeof(Participant<>).MakeGenericType(lifecycle)));
        }
    }

    public void Add(Func<CancellationToken, Task> callback) => _callbacks.Enqueue(callback);

    private Task RunAsync(CancellationToken cancellationToken) =>
        Task.WhenAll(_callbacks.Select(callback => callback(cancellationToken)));

    private sealed class Participant<TLifecycle>(SiloStopHook hook) : ILifecycleParticipant<TLifecycle>
        where TLifecycle : ILifecycleObservable
    {
        public void Participate(TLifecycle lifecycle)
        {
            lifecycle.Subscribe(
                "LockActors.Shutdown", AfterDeactivation, static _ => Task.CompletedTask, hook.RunAsync);
            hook.IsInSilo = true;
        }
    }
}

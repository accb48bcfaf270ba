using System.Collections.Concurrent;
using Microsoft.Extensions.DependencyInjection;

namespace LockActors.Grains.Tests;

/// <summary>Runs the code of a test as its own, which works because the silo is in the test's process.</summary>
public sealed class HolderGrain : Grain, IHolderGrain
{
    private static readonly ConcurrentDictionary<Guid, Func<IServiceProvider, Task>> Work = new();

    /// <summary>Runs work inside a grain, with the services of its silo.</summary>
    public static async Task<T> RunAsync<T>(IHolderGrain grain, Func<IServiceProvider, ValueTask<T>> work)
    {
        var id = Guid.NewGuid();
        var result = default(T);
        Work[id] = async services => result = await work(services);
        await grain.RunAsync(id);
        return result!;
    }

    public Task RunAsync(Guid work) =>
        Work.TryRemove(work, out var run) ? run(ServiceProvider) : throw new ArgumentException("No such work.");

    public Task DeactivateAsync()
    {
        DeactivateOnIdle();
        return Task.CompletedTask;
    }

    public override Task OnDeactivateAsync(DeactivationReason reason, CancellationToken cancellationToken) =>
        ServiceProvider.GetService<Deactivation>()?.Run() ?? Task.CompletedTask;

    /// <summary>What the grains of a silo that has this service do when they are deactivated.</summary>
    internal sealed record Deactivation(Func<Task> Run);
}

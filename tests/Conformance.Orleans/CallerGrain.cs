using System.Collections.Concurrent;
using LockActors.Client;
using LockActors.Contracts;

namespace LockActors.Conformance.Orleans;

/// <summary>Lends its scheduler to a case, which works because the silos are in the process of the tests.</summary>
public sealed class CallerGrain : Grain, ICallerGrain
{
    private static readonly ConcurrentDictionary<Guid, CallerGrain> Registered = new();

    private TaskScheduler _scheduler = TaskScheduler.Default;

    public static async Task<CallerGrain> ActivateAsync(IGrainFactory grains)
    {
        var id = Guid.NewGuid();
        await grains.GetGrain<ICallerGrain>(id).RegisterAsync();
        Assert.True(Registered.TryRemove(id, out var grain));
        return grain;
    }

    public Task RegisterAsync()
    {
        _scheduler = TaskScheduler.Current;
        Registered[this.GetPrimaryKey()] = this;
        return Task.CompletedTask;
    }

    /// <summary>Returns only when the call has begun, as a direct call does: cases rely on the order of calls.
    /// </summary>
    public ValueTask<ILockHandle?> TryAcquireAsync(LockKey key, AcquireOptions options) => new(
        Task.Factory.StartNew(
            () => GrainFactory.GetGrain<ILockGrain>(key.Value).TryAcquireAsync(options).AsTask(),
            CancellationToken.None,
            TaskCreationOptions.None,
            _scheduler).GetAwaiter().GetResult());
}

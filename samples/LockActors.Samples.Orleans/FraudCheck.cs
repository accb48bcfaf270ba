using System.Collections.Concurrent;

namespace LockActors.Samples.Orleans;

/// <summary>Stands for a remote service that an order calls between reading and writing the stock.</summary>
internal sealed class FraudCheck
{
    private readonly ConcurrentDictionary<string, Func<Task>> _delays = new();

    /// <summary>Makes the check of one order last until other work has completed.</summary>
    public void Delay(string order, Func<Task> meanwhile) => _delays[order] = meanwhile;

    public Task CheckAsync(string order) =>
        _delays.TryRemove(order, out var meanwhile) ? meanwhile() : Task.Delay(TimeSpan.FromMilliseconds(20));
}

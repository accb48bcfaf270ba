using LockActors.Redis.Redlock;

namespace LockActors.Redis.Tests;

/// <summary>Lets a test act at chosen steps of a copy. Each action runs once.</summary>
internal sealed class GatedCatchUpMaster(ICatchUpMaster master) : ICatchUpMaster
{
    private readonly Dictionary<string, Func<Task>> _actions = [];

    /// <param name="member">The name of a member of <see cref="ICatchUpMaster"/>.</param>
    public void Before(string member, Func<Task> action) => _actions[member] = action;

    public async IAsyncEnumerable<string[]> ScanLocksAsync()
    {
        await ActAsync(nameof(ScanLocksAsync));
        await foreach (var page in master.ScanLocksAsync())
        {
            yield return page;
        }
    }

    public async IAsyncEnumerable<string[]> ScanCountersAsync()
    {
        await ActAsync(nameof(ScanCountersAsync));
        await foreach (var page in master.ScanCountersAsync())
        {
            yield return page;
        }
    }

    public async Task<LockReading[]> ReadLocksAsync(IReadOnlyList<string> names)
    {
        await ActAsync(nameof(ReadLocksAsync));
        return await master.ReadLocksAsync(names);
    }

    public Task<CounterReading[]> ReadCountersAsync(IReadOnlyList<string> names) => master.ReadCountersAsync(names);

    public Task ClaimAsync() => master.ClaimAsync();

    public async Task<bool[]> WriteLocksAsync(IReadOnlyList<CatchUpWrite> writes)
    {
        await ActAsync(nameof(WriteLocksAsync));
        return await master.WriteLocksAsync(writes);
    }

    public Task RaiseCountersAsync(IReadOnlyList<CounterReading> counters) => master.RaiseCountersAsync(counters);

    public async Task AdmitAsync()
    {
        await ActAsync(nameof(AdmitAsync));
        await master.AdmitAsync();
    }

    private Task ActAsync(string member) => _actions.Remove(member, out var action) ? action() : Task.CompletedTask;
}

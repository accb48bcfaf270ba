using LockActors.TestKit;

namespace LockActors.Client.Tests;

/// <summary>Flows of code that take locks side by side, on a clock that the test moves.</summary>
public abstract class DeadlockTestBase : LocalTestBase
{
    private protected static readonly TimeSpan Step = TimeSpan.FromMilliseconds(50);

    private protected static readonly TimeSpan Moment = TimeSpan.FromMinutes(1);

    /// <summary>Waits for long, and is told of a deadlock at once.</summary>
    private protected static readonly AcquireOptions Patient =
        new() { Wait = TimeSpan.FromMinutes(10), DetectDeadlocks = true };

    /// <summary>Runs flows that wait for a gate before they go on from their first lock.</summary>
    private protected async Task<T[]> RunAsync<T>(params Func<Task, Task<T>>[] flows)
    {
        var gate = new TaskCompletionSource();
        var all = Task.WhenAll(flows.Select(flow => flow(gate.Task)).ToArray());
        gate.SetResult();
        await EndAsync(all);
        return await all;
    }

    /// <summary>Lets time pass until something has ended.</summary>
    private protected Task EndAsync(Task all) => Poll.UntilAsync(
        () =>
        {
            Clock.Advance(all.IsCompleted ? TimeSpan.Zero : Step);
            return all.IsCompleted;
        },
        "the end",
        Moment);

    private protected async Task PassAsync(TimeSpan span)
    {
        for (var left = span; left > TimeSpan.Zero; left -= Step)
        {
            Clock.Advance(Step);
            await Task.Yield();
        }
    }

    /// <summary>Takes locks in order, and releases them.</summary>
    /// <returns>Whether it got all; otherwise it was told of a deadlock.</returns>
    private protected static async Task<bool> TakeAsync(
        LockClient client, Task gate, IEnumerable<LockKey> keys, AcquireOptions? how = null)
    {
        var held = new Stack<ILockHandle>();
        try
        {
            foreach (var key in keys)
            {
                held.Push(await client.AcquireAsync(key, how ?? Patient));
                await gate;
            }

            return true;
        }
        catch (LockDeadlockException)
        {
            return false;
        }
        finally
        {
            while (held.TryPop(out var handle))
            {
                await handle.ReleaseAsync();
            }
        }
    }
}

using System.Collections.Concurrent;
using Xunit;

namespace LockActors.TestKit;

/// <summary>Calls that hang until the test lets them fail.</summary>
public sealed class LateFailures
{
    private readonly ConcurrentQueue<Action> _hanging = new();
    private readonly InvalidOperationException _error = new("The call failed after its caller had given up.");

    public Task<T> Hang<T>()
    {
        var call = new TaskCompletionSource<T>();
        _hanging.Enqueue(() => call.SetException(_error));
        return call.Task;
    }

    /// <summary>The same as a <see cref="ValueTask{T}"/>, for the answer of an <see cref="Interposed"/>.</summary>
    public object HangAsValueTask<T>() => new ValueTask<T>(Hang<T>());

    /// <summary>Fails the calls, of which there must be one, and asserts that their failures are observed.</summary>
    public async Task AssertObservedAsync()
    {
        // A queue that has been enumerated keeps its items alive.
        Assert.False(_hanging.IsEmpty);
        using var unobserved = new UnobservedExceptions();

        // On the thread pool, continuations run at once.
        await Task.Run(FailAll);
        Assert.DoesNotContain(_error, unobserved.Collect());
    }

    private void FailAll()
    {
        while (_hanging.TryDequeue(out var fail))
        {
            fail();
        }
    }
}

using LockActors.Contracts;

namespace LockActors.Client.Orleans;

/// <summary>A call that a lock's grain or its standby can serve.</summary>
/// <param name="State">The argument of both functions, which saves a closure.</param>
internal readonly record struct LockCall<TState, T>(Func<ILockGrain, TState, ValueTask<T>> Send, TState State)
{
    /// <summary>Whether the call may be repeated at a standby, although a paused silo may still run it.</summary>
    public bool MayRunTwice { get; init; } = true;

    /// <summary>Gets the late answer of each call that was repeated.</summary>
    public Action<TState, Task<T>>? OnRepeated { get; init; }
}

internal static class LockCall
{
    public static LockCall<TState, T> Of<TState, T>(Func<ILockGrain, TState, ValueTask<T>> send, TState state) =>
        new(send, state);
}

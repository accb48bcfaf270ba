using LockActors.Contracts;

namespace LockActors.Client.Orleans;

/// <summary>A call that a lock's grain or its standby can serve.</summary>
/// <param name="State">The argument of both functions, which saves a closure.</param>
internal readonly record struct LockCall<TGrain, TState, T>(Func<TGrain, TState, ValueTask<T>> Send, TState State)
    where TGrain : IAddressable
{
    /// <summary>Whether the call may be repeated at a standby, although a paused silo may still run it.</summary>
    public bool MayRunTwice { get; init; } = true;

    /// <summary>Whether the call goes around a gateway that sheds load. An acquire backs off instead, because it is
    /// the load.</summary>
    public bool AvoidsShedding { get; init; } = true;

    /// <summary>Called with the unanswered attempt whenever the call is repeated.</summary>
    public Action<TState, Task<T>>? OnRetriedElsewhere { get; init; }

    /// <summary>Called with each detour that the call takes.</summary>
    public Action<TState, Detour>? OnDetour { get; init; }

    public Task<T> SendAsync(Detour detour, LockKey key, CallingGrain caller)
    {
        OnDetour?.Invoke(State, detour);
        var call = this;
        return detour.CallAsync<TGrain, T>(key, grain => call.Send(grain, call.State), caller);
    }
}

internal static class LockCall
{
    public static LockCall<ILockGrain, TState, T> Of<TState, T>(
        Func<ILockGrain, TState, ValueTask<T>> send, TState state) => new(send, state);
}

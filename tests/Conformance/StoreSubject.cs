using LockActors.Actors;

namespace LockActors.Conformance;

/// <summary>An in-process service over a real lease store. That has no clock of ours, so time really passes.</summary>
/// <param name="store">The store, which ends with the service.</param>
/// <param name="home">What ends after it. Default: nothing.</param>
public sealed class StoreSubject(ILeaseStore store, IAsyncDisposable? home = null) : ServiceUnderTest
{
    private readonly LocalLockService _service = new(new() { Store = store, Limits = RedisSubject.Limits });

    /// <inheritdoc/>
    public override ILockService Service => _service;

    /// <inheritdoc/>
    public override TimeProvider Time => TimeProvider.System;

    /// <inheritdoc/>
    public override Task PassAsync(TimeSpan span) => Task.Delay(span, Time);

    /// <inheritdoc/>
    public override async ValueTask DisposeAsync()
    {
        _service.Dispose();
        await ((IAsyncDisposable)store).DisposeAsync();
        await (home?.DisposeAsync() ?? default);
        await base.DisposeAsync();
    }
}

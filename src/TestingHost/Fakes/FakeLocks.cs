using LockActors.Actors;
using LockActors.Client;
using LockActors.Contracts;

namespace LockActors.TestingHost;

/// <summary>Locks in memory, for unit tests of code that uses <see cref="ILockGrain"/> or <see cref="ILockClient"/>
/// without a cluster. They exclude each other and have fencing tokens like real ones, and a test can make them
/// fail.</summary>
public sealed class FakeLocks : IDisposable
{
    private readonly TimeProvider _time;
    private readonly LocalLockService _memory;
    private readonly FailingLockService _service;
    private readonly LockClient _client;
    private readonly RecordingLockClient _recording;

    /// <summary>Creates a set of free locks.</summary>
    /// <param name="time">The clock of leases and waits. Default: the system's.</param>
    public FakeLocks(TimeProvider? time = null)
    {
        _time = time ?? TimeProvider.System;
        _memory = new LocalLockService(time: _time);
        _service = new FailingLockService(_memory);

        // Without local hand-off, every acquire reaches the service, which may be set to fail it.
        _client = new LockClient(_service, new LockClientOptions { MaxLocalHandoffs = 0 }, _time);
        _recording = new RecordingLockClient(_client);
    }

    /// <summary>A lock client for the same locks as <see cref="GetGrain"/>.</summary>
    public ILockClient Client => _recording;

    /// <summary>Every handle that was handed out, in order, including released ones.</summary>
    public IReadOnlyList<ILockHandle> Handles => _recording.Handles;

    /// <summary>Returns the grain of a lock. Let a mock of <c>IGrainFactory.GetGrain</c> return it.</summary>
    /// <param name="key">The lock key.</param>
    public ILockGrain GetGrain(LockKey key) => FakeLockGrain.Create(key, _recording, _service, _time);

    /// <summary>Returns whether a lock currently has a holder. A lock that is only refused has none.</summary>
    /// <param name="key">The lock key.</param>
    public async ValueTask<bool> IsHeldAsync(LockKey key) =>
        (await _memory.GetAsync(key).ConfigureAwait(false)).Holder is not null;

    /// <summary>Makes a lock behave as if another client held it, but without the wait: <c>TryAcquireAsync</c> returns
    /// null, and <c>AcquireAsync</c> throws <see cref="LockTimeoutException"/> at once.</summary>
    /// <param name="key">The lock key.</param>
    public void Refuse(LockKey key) => _service.Faults[key] = FailingLockService.Fault.Refused;

    /// <summary>Makes a lock behave as if its silo or store were down: acquiring and renewing it throws
    /// <see cref="LockUnavailableException"/>. Releasing it still works.</summary>
    /// <param name="key">The lock key.</param>
    public void MakeUnavailable(LockKey key) => _service.Faults[key] = FailingLockService.Fault.Unavailable;

    /// <summary>Undoes <see cref="Refuse"/> and <see cref="MakeUnavailable"/>.</summary>
    /// <param name="key">The lock key.</param>
    public void Restore(LockKey key) => _service.Faults.TryRemove(key, out _);

    /// <summary>Takes a lock from its holders, as a revoke does. When this completes, the lock is free or has its next
    /// holder, and <see cref="ILockHandle.LostToken"/> of its handles is cancelled.</summary>
    /// <param name="key">The lock key.</param>
    /// <exception cref="InvalidOperationException">The lock is not held.</exception>
    public async Task LoseAsync(LockKey key)
    {
        var held = Handles.Where(handle => handle.Key == key && handle.IsHeld).ToList();
        if (await _memory.RevokeAsync(key).ConfigureAwait(false) != RevokeOutcome.Revoked)
        {
            throw new InvalidOperationException($"Lock '{key}' cannot be lost, because it is not held.");
        }

        foreach (var handle in held)
        {
            // The renewal fails, and so tells the handle.
            await handle.RenewAsync().AsTask().ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    /// <summary>Stops renewing leases, and fails all waits.</summary>
    public void Dispose()
    {
        _client.Dispose();
        _memory.Dispose();
    }
}
